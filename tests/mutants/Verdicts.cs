namespace Akka.Smr.Mutants;

/// <summary>Collects the verdicts, and prints each one and writes it to the table as it arrives.</summary>
internal sealed class Verdicts(IReadOnlyList<Mutant> all, string table, bool needsEveryKiller)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Verdict> _byName = new(StringComparer.Ordinal);
    private bool _writesTable;

    /// <summary>The number of mutants that survived, or were not killed by the tests that the list names.</summary>
    public int Failures { get; private set; }

    /// <summary>Records the verdict for a mutant.</summary>
    public void Add(Mutant mutant, Verdict verdict, IReadOnlyList<Suite> suites)
    {
        using var scope = _lock.EnterScope();
        _byName.Add(mutant.Name, verdict);
        Failures += Report(mutant, verdict, suites) ? 0 : 1;
        if (_writesTable)
            Write(commit: null);
    }

    /// <summary>
    /// Called once the unmodified code is known to pass. From then on the table is written after each mutant, so an interrupted run keeps
    /// its results.
    /// </summary>
    public void Publish()
    {
        using var scope = _lock.EnterScope();
        _writesTable = true;
        Write(commit: null);
    }

    /// <summary>Records that a complete run was made from this commit.</summary>
    public void RecordCommit(string commit)
    {
        using var scope = _lock.EnterScope();
        Write(commit);
    }

    private void Write(string? commit) =>
        File.WriteAllText(table, KillTable.Render(all, _byName, File.Exists(table) ? File.ReadAllLines(table) : [], commit));

    private bool Report(Mutant mutant, Verdict verdict, IReadOnlyList<Suite> suites)
    {
        var isSettled = !needsEveryKiller && mutant.Killers.Any(verdict.IsKilledBy);
        var missing = mutant.Killers.Where(killer => !isSettled && suites.Contains(killer.Suite) && !verdict.IsKilledBy(killer)).ToArray();
        var isRight = missing.Length == 0 && (verdict.IsKilled || suites.Count < Enum.GetValues<Suite>().Length);
        var seen = suites.Where(suite => verdict[suite] is not null).Select(suite => $"{suite}: {verdict.Cell(suite)}");
        Console.WriteLine($"{(verdict.IsKilled ? "killed  " : "SURVIVED")} {mutant.Name} | {string.Join(" | ", seen)}");
        foreach (var killer in missing)
            Console.WriteLine($"         not killed by the expected test {killer.Suite} {killer.Test}");
        return isRight;
    }
}
