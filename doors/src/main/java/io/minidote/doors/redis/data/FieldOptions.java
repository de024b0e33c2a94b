package io.minidote.doors.redis.data;

import io.minidote.base.Bytes;
import io.minidote.crdt.RecursiveResetMap;
import io.minidote.doors.redis.command.Errors;
import io.minidote.doors.redis.command.Request;
import io.minidote.doors.redis.data.Lifetimes.Condition;
import io.minidote.doors.redis.data.Lifetimes.Ending;
import io.minidote.doors.redis.data.Lifetimes.Life;
import io.minidote.doors.redis.data.Lifetimes.Time;
import io.minidote.doors.redis.data.Lifetimes.Unit;
import io.minidote.doors.redis.protocol.Answer;
import io.minidote.replica.Writing;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The arguments of HSETEX, HGETEX, and HEXPIRE and its variants. Options may stand before and
/// behind the fields.
final class FieldOptions {

    enum Form {
        SET,
        GET,
        EXPIRE,
        PEXPIRE,
        EXPIREAT,
        PEXPIREAT;

        boolean expires() {
            return this != SET && this != GET;
        }
    }

    private final Request request;
    private final Form form;
    private final Writing writing;
    private final OptionReader options;

    private List<Bytes> fields = List.of();
    private @Nullable Life life;

    /// FNX or FXX; for HEXPIRE one of NX, XX, GT and LT.
    private String ofFields = "";

    /// NX or XX of HSETEX.
    private String ofKey = "";

    FieldOptions(Request request, Form form, Writing writing) {
        this.request = request;
        this.form = form;
        this.writing = writing;
        options = new OptionReader(request, 2);
        if (form.expires()) {

            until(
                    new Time(
                            options.next(),
                            form == Form.PEXPIRE || form == Form.PEXPIREAT
                                    ? Unit.MILLISECONDS
                                    : Unit.SECONDS,
                            form == Form.EXPIRE || form == Form.PEXPIRE));
        }
        while (options.hasNext()) {
            read(request.keyword(options.place()), options.next());
        }
        if (fields.isEmpty()) {
            options.fail("missing FIELDS argument");
        }
    }

    private void read(String option, Bytes word) {
        var untimed = form == Form.SET ? "KEEPTTL" : "PERSIST";
        if (option.equals("FIELDS")) {
            readFields();
        } else if (!form.expires() && (StringOptions.isTime(option) || option.equals(untimed))) {
            if (life != null) {
                options.fail(
                        "Only one of EX, PX, EXAT, PXAT or %s arguments can be specified"
                                .formatted(untimed));
            } else if (option.equals(untimed)) {
                life = form == Form.SET ? Life.KEPT : Life.ENDLESS;
            } else if (options.hasNext()) {
                until(Time.of(option, options.next()));
            } else {
                options.fail("missing expire time");
            }
        } else if (form.expires() && !Condition.of(option).isEmpty()) {
            ofFields = once(ofFields, option, "Multiple condition flags specified");
        } else if (form == Form.SET && (option.equals("FNX") || option.equals("FXX"))) {
            ofFields = once(ofFields, option, "Only one of FXX or FNX arguments can be specified");
        } else if (form == Form.SET && (option.equals("NX") || option.equals("XX"))) {
            ofKey = once(ofKey, option, "syntax error");
        } else {
            options.fail("unknown argument: " + Errors.shortened(word));
        }
    }

    private String once(String earlier, String option, String error) {
        if (!earlier.isEmpty()) {
            options.fail(error);
        }
        return option;
    }

    private void until(Time time) {
        switch (time.endingOrPast(name(), writing.time().millis())) {
            case Ending.Malformed(var why) -> options.fail(why);
            case Ending.At(var millis) ->
                    life =
                            new Life.Until(
                                    time.fromNow() ? Lifetimes.relative(writing, millis) : millis);
        }
    }

    private String name() {
        return request.keyword(0).toLowerCase(Locale.ROOT);
    }

    private void readFields() {
        if (!fields.isEmpty()) {
            options.fail("FIELDS keyword specified multiple times");
        }
        if (options.left() < 2) {
            options.fail(
                    form.expires()
                            ? Answer.error(
                                    "FIELDS requires at least numfields and one field argument")
                            : Errors.wrongArity(name()));
            return;
        }
        var count = options.next().integer().orElse(0);
        var words = form == Form.SET ? 2 * count : count;
        if (count < 1 || count > Integer.MAX_VALUE) {
            options.fail(
                    form.expires()
                            ? "Parameter `numFields` should be greater than 0"
                            : "invalid number of fields");
        } else if (words > options.left()) {
            options.fail("wrong number of arguments");
        } else {
            fields = options.next((int) words);
        }
    }

    /// The first error in the request, or else the result of `answer`.
    Answer orElse(Supplier<Answer> answer) {
        return options.unlessFailed(answer);
    }

    /// For HSETEX each field is followed by its value.
    List<Bytes> fields() {
        return fields;
    }

    Life life() {
        return life != null ? life : form == Form.SET ? Life.DROPPED : Life.KEPT;
    }

    Set<Condition> condition() {
        return Condition.of(ofFields);
    }

    /// Whether the conditions of HSETEX are met.
    boolean allows(RecursiveResetMap hash) {
        for (var i = 0; i < fields.size() && !ofFields.isEmpty(); i += 2) {
            if (Hashes.string(hash, fields.get(i)).exists() == ofFields.equals("FNX")) {
                return false;
            }
        }
        return !ofKey.equals(hash.exists() ? "NX" : "XX");
    }
}
