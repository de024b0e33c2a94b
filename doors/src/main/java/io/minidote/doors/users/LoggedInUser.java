package io.minidote.doors.users;

import io.minidote.base.Bytes;
import io.minidote.crdt.Key;
import io.minidote.crdt.MultiValueRegister;
import io.minidote.crdt.MultiValueRegister.Operation;
import java.util.Optional;

/// A user as which a client is logged in. What it may do is looked up for each request, in the data
/// that the request reads. From any thread.
public final class LoggedInUser {

    /// The last read of a user: as long as the register is the same, so is the user.
    private record Known(Object moment, MultiValueRegister state, Optional<User> user) {}

    private final Users users;
    private final Bytes name;
    private final Key<MultiValueRegister, Operation, Operation> key;

    /// False if the data here has another user under this name.
    private final boolean isStored;

    private volatile Known known;

    LoggedInUser(Users users, Bytes name, boolean isStored) {
        this.isStored = isStored;
        this.users = users;
        this.name = name;
        key = Users.key(name);
        known =
                new Known(
                        this, MultiValueRegister.EMPTY, users.read(MultiValueRegister.EMPTY, name));
    }

    public Bytes name() {
        return name;
    }

    /// The user as it is there; nothing if it has been deleted.
    @SuppressWarnings("ReferenceEquality") // a moment is known by its identity
    public Optional<User> in(UserData data) {
        var here = known;
        var moment = data.moment();
        if (here.moment() == moment || !isStored) {
            return here.user();
        }
        var state = data.read(key);
        // A table decodes a new object for each read.
        var isSame = here.state() == state || here.state().equals(state);
        var user = isSame ? here.user() : users.read(state, name);
        if (moment != data || !isSame) {
            known = new Known(moment, state, user);
        }
        return user;
    }
}
