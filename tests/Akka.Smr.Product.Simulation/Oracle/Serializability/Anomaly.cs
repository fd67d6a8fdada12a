namespace Akka.Smr.Product.Simulation.Oracle.Serializability;

/// <summary>The ways in which a history can violate strict serializability. G0 to G2 are the names in Adya's thesis.</summary>
internal enum AnomalyKind
{
    /// <summary>A read contains a value that no transaction appended.</summary>
    GarbageRead,

    /// <summary>A read contains a value twice.</summary>
    DuplicateAppend,

    /// <summary>G1a: a read contains a value of an aborted transaction.</summary>
    AbortedRead,

    /// <summary>G1b: a read ends with a value after which the same transaction appended another.</summary>
    IntermediateRead,

    /// <summary>A read contradicts the other operations of its own transaction, or the program order of another transaction.</summary>
    ProgramOrder,

    /// <summary>Of two reads of a list, neither is a prefix of the other.</summary>
    IncompatibleOrder,

    /// <summary>G0: a cycle of write dependencies.</summary>
    WriteCycle,

    /// <summary>G1c: a cycle of write and read dependencies.</summary>
    CircularInformationFlow,

    /// <summary>G2: a cycle that needs an anti-dependency, such as a lost update, read skew or write skew.</summary>
    AntiDependencyCycle,

    /// <summary>The history is serializable, but only in an order that contradicts real time.</summary>
    RealTimeCycle,
}

/// <summary>A violation, with the transactions that prove it.</summary>
internal sealed record Anomaly(AnomalyKind Kind, string Explanation)
{
    public override string ToString() => $"{Kind}: {Explanation}";
}
