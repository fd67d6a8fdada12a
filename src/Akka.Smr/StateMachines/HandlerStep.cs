namespace Akka.Smr.StateMachines;

/// <summary>
/// Marks the current thread as running the first or second step of a <see cref="SplitHandler"/>, until it is disposed. Those steps have
/// the same restrictions whether they run early or in place, so that the number of threads cannot affect an outcome.
/// </summary>
internal readonly ref struct HandlerStep
{
    [ThreadStatic]
    private static Step _current;

    private readonly Step _outer = _current;

    private HandlerStep(Step step) => _current = step;

    private enum Step : byte
    {
        None,
        Read,
        Compute,
    }

    public static HandlerStep Read() => new(Step.Read);

    public static HandlerStep Compute() => new(Step.Compute);

    /// <summary>Throws in a step that may run before the commit.</summary>
    public static void RequireApply(string action)
    {
        if (_current != Step.None)
            throw Refusal(action, "Do that in the apply step.");
    }

    /// <summary>Throws in a step that may run on another thread.</summary>
    public static void RequireTables()
    {
        if (_current == Step.Compute)
            throw Refusal("use a table", "Return the rows from the read step, and not a lazy sequence of them.");
    }

    public void Dispose() => _current = _outer;

    private static InvalidOperationException Refusal(string action, string remedy) => new(
        $"The {(_current == Step.Read ? "read" : "compute")} step cannot {action}, because it may run before the commit. {remedy}");
}
