namespace Akka.Smr.Product.Simulation.Oracle;

/// <summary>
/// The receiver of ordered effects, which survives every fork. No attempt may arrive before the notices of its list's earlier values have
/// succeeded. That holds across forks, because a state that has a value also has its pending effect, or that effect's end.
/// </summary>
internal sealed class NoticeBoard(IRun run)
{
    private readonly HashSet<int> _requested = [];
    private readonly HashSet<int> _posted = [];

    /// <summary>Records that the command which appends a value sends a notice, if it is applied.</summary>
    public void Expect(int value) => _requested.Add(value);

    /// <param name="value">The value of the notice.</param>
    /// <param name="earlier">Values that its list had when the command was decided.</param>
    public void OnAttempt(int value, int[] earlier)
    {
        if (earlier.Where(IsPending).ToList() is [var overtaken, ..])
            run.Fail(Violations.EffectOrder, $"The notice of {value} has started before that of {overtaken} has succeeded.");
    }

    public void OnSuccess(int value) => run.Count(_posted.Add(value) ? "ordered effect executed" : "ordered effect repeated");

    /// <summary>Describes the notices of the final lists that have not succeeded.</summary>
    public IEnumerable<string> Pending(IEnumerable<int[]> final) =>
        final.SelectMany(static values => values).Where(IsPending).Select(static value => $"The notice of {value} is pending.");

    private bool IsPending(int value) => _requested.Contains(value) && !_posted.Contains(value);
}
