namespace Akka.Smr.Benchmarks.Endurance;

internal enum StoreKind
{
    Actor,
    KeyedActor,
    Aggregate,
    Transaction,
    Journal,
    Coordination,
    Topic,
    ProcessedTopic,
}

internal enum CallKind
{
    Append,
    Read,
    Backup,
    Health,
    Sample,
}

/// <summary>A request that a node runs concurrently with others.</summary>
/// <param name="Kind">What the node does.</param>
/// <param name="Store">The store of the list.</param>
/// <param name="Writer">The number of the list in its store.</param>
/// <param name="Value">The value to append.</param>
/// <param name="Known">The length of the list as far as the caller has seen it.</param>
internal sealed record Call(CallKind Kind, StoreKind Store = default, int Writer = 0, int Value = 0, int Known = 0)
{
    public long Id { get; init; }

    /// <summary>The number of lists in each store.</summary>
    public int Lists { get; init; }

    public string ListName() => $"{Store}-{Writer}";
}

/// <summary>The result of a <see cref="Call"/>. <see cref="SmrOutcome.Failed"/> is an error that no outage explains.</summary>
internal sealed record CallResult(SmrOutcome Outcome, string Detail = "")
{
    public long Id { get; init; }

    public Tail? Tail { get; init; }

    /// <summary>The number of groups that the node leads.</summary>
    public int Leads { get; init; }

    public ResourceSample? Resources { get; init; }
}
