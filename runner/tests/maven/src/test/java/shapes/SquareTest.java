package shapes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SquareTest {
    @Test
    void twelve() {
        assertThat(Square.of(12)).isEqualTo(144);
    }

    @Test
    void negative() {
        assertEquals(9, Square.of(-3));
    }

    @Nested
    class Small {
        @ParameterizedTest
        @ValueSource(ints = {0, 1})
        void stays(int n) {
            assertEquals(n, Square.of(n));
        }
    }
}
