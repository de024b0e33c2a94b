package shop;

import io.minidote.api.Codec;
import io.minidote.api.Minidote;
import io.minidote.api.TypedSet;
import java.util.Set;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.SessionAttribute;

/// The cart of each user is a set, so the changes of all instances merge.
@RestController
record Carts(Minidote db) {

    @GetMapping("/cart")
    Set<String> show(@SessionAttribute String user) {
        return cart(user).elements();
    }

    @PutMapping("/cart/{product}")
    void add(@SessionAttribute String user, @PathVariable String product) {
        cart(user).add(product);
    }

    @DeleteMapping("/cart/{product}")
    void remove(@SessionAttribute String user, @PathVariable String product) {
        cart(user).remove(product);
    }

    private TypedSet<String> cart(String user) {
        return db.set("carts", user).as(Codec.TEXT);
    }
}
