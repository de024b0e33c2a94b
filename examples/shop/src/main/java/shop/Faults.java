package shop;

import io.minidote.api.Minidote;
import io.minidote.node.Administration.Answer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/// Cuts and heals the link to another instance, to try a partition. A real shop has no such class.
@RestController
@ConditionalOnProperty("minidote.test.faults")
record Faults(Minidote db) {

    @PostMapping("/faults/{action:cut|heal}/{peer}")
    ResponseEntity<String> run(@PathVariable String action, @PathVariable String peer) {
        var answer = new CompletableFuture<Answer>();
        db.node().administration().run(List.of(action, peer), answer::complete);
        return switch (answer.join()) {
            case Answer.Told(var text) -> ResponseEntity.ok(text + "\n");
            case Answer.Refused(var why) -> ResponseEntity.badRequest().body(why + "\n");
        };
    }
}
