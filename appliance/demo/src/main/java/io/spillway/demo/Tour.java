package io.spillway.demo;

/** One of the demo's tours. Each step verifies what it reports. Closing a tour closes its clients, not its nodes. */
interface Tour extends AutoCloseable {
    /** Runs all steps, and returns one sentence on what they have verified. */
    String run() throws Exception;

    /** The node whose exit ends a demo that stays up. */
    ApplianceChild appliance();

    /** Prints the addresses of the running nodes, and commands to try. */
    void printNextSteps() throws DemoException, InterruptedException;

    /** Prints how to continue after {@code --exit} has stopped the nodes, if the tour leaves something to try. */
    default void printRestartSteps() throws DemoException {}

    @Override
    void close();
}
