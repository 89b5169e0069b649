package shapes;

class Square {
    static int of(int n) {
        return 0;
    }
}
