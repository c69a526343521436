package io.spillway.tiering.cost.price;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

import io.spillway.cluster.api.text.TextFile;
import io.spillway.policy.price.PriceBooks;
import io.spillway.tiering.TierException;

/** The file of {@code prices.contract}. An error in it does not stop the node: the file is ignored, with an alarm. */
public record PriceContract(Optional<String> text, Optional<String> alarm) {
    public static PriceContract read(Optional<Path> file) {
        if (file.isEmpty()) {
            return new PriceContract(Optional.empty(), Optional.empty());
        }
        try {
            String text = TextFile.read(file.get(), "price book");
            PriceBooks _ = BillRequest.addPriceBook(PriceBooks.builtIn(), text);
            return new PriceContract(Optional.of(text), Optional.empty());
        } catch (IOException | TierException e) {
            return new PriceContract(Optional.empty(), Optional.of("the file of prices.contract, " + file.get()
                    + ", is left out: " + e.getMessage() + ". Correct it and restart"));
        }
    }
}
