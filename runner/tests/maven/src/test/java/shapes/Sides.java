package shapes;

/** A JUnit 4 test, under a name that Surefire would skip. */
public class Sides {
    @org.junit.Test
    public void four() {
        org.junit.Assert.assertEquals(4, Square.sides());
    }
}
