namespace Akka.Smr.Product.Simulation.Oracle.Serializability;

/// <summary>The outcome of a transaction, as far as its client knows it.</summary>
internal enum KnownOutcome
{
    /// <summary>The transaction may take effect at any time after it was invoked, or never. Its reads are ignored.</summary>
    Unknown,

    Committed,

    /// <summary>The transaction must have no effect. Its reads are ignored.</summary>
    Aborted,
}

/// <summary>An operation on the list that a key names.</summary>
internal abstract record ListOperation(string Key);

/// <summary>Appends a value. No other operation of the history appends the same value to the same list.</summary>
internal sealed record ListAppend(string Key, int Value) : ListOperation(Key)
{
    public override string ToString() => $"append {Value} to {Key}";
}

/// <summary>Reads the whole list.</summary>
internal sealed record ListRead(string Key, IReadOnlyList<int> Values) : ListOperation(Key)
{
    public override string ToString() =>
        Values.Count > 6 ? $"read {Key} = [{Values.Count - 6} more, {string.Join(", ", Values.TakeLast(6))}]"
            : $"read {Key} = [{string.Join(", ", Values)}]";
}

/// <summary>One transaction of a list-append history. A plain command or query is a transaction on one key.</summary>
/// <param name="Name">Identifies the transaction in reports.</param>
/// <param name="Outcome">The outcome.</param>
/// <param name="InvokedAt">The time of the first attempt, on a clock that all clients share.</param>
/// <param name="CompletedAt">The time at which the client learned that the transaction had committed.</param>
/// <param name="Operations">The operations, in program order.</param>
internal sealed record RecordedTransaction(
    string Name, KnownOutcome Outcome, long InvokedAt, long CompletedAt, IReadOnlyList<ListOperation> Operations)
{
    public override string ToString() =>
        $"{Name} ({Outcome}, {InvokedAt} to {(Outcome == KnownOutcome.Unknown ? "?" : CompletedAt)}): {string.Join("; ", Operations)}";
}
