namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>
/// The row of a group or region that says which slots may run on which timeline of the database. It exists before the first claim with a
/// writer, and every change replaces one known version.
/// </summary>
/// <param name="Timeline">The timeline of the last decision.</param>
internal sealed record FailoverRecord(long Timeline)
{
    /// <summary>The row's sequence number.</summary>
    public long Version { get; init; } = 1;

    /// <summary>The number of timelines that were decided after the first.</summary>
    public long Decisions { get; init; }

    /// <summary>The number of decisions after which all members had to restart from the database.</summary>
    public long Restarts { get; init; }

    /// <summary>The last timeline on which the group continued without proof that it had all commands; zero for none.</summary>
    public long UnprovenOn { get; init; }

    /// <summary>
    /// All used slots if the last decision has found too few complete ones to elect every leader. Each holder removes its slot when its
    /// replicas have leaders.
    /// </summary>
    public IReadOnlyList<int> Leaderless { get; init; } = [];

    public bool MayNeedRecovery => Leaderless.Count > 0;

    /// <summary>The state of each slot, in order. Slots after the last have the default.</summary>
    public IReadOnlyList<SlotStanding> Slots { get; init; } = [];

    /// <summary>The nodes without a slot that have left all earlier timelines.</summary>
    public IReadOnlyList<Arrival> Arrivals { get; init; } = [];

    public SlotStanding StandingOf(int slot) => Slots.ElementAtOrDefault(slot - 1);
}

/// <summary>The state of one slot in a <see cref="FailoverRecord"/>.</summary>
/// <param name="Losses">The number of times that its member was marked as lost. A storage id from before the last never votes.</param>
/// <param name="IsPending">True if it had not reported at the decision. Its member does not run until it has.</param>
internal readonly record struct SlotStanding(long Losses, bool IsPending)
{
    /// <summary>True if it was vacant when all others restarted from the database. It fits them unless its holder repeats writes.</summary>
    public bool IsOmitted { get; init; }

    public SlotStanding Kept => new(Losses, IsPending: false);

    public SlotStanding Pending => new(Losses, IsPending: true);

    public SlotStanding Lost => new(Losses + 1, IsPending: false);
}

/// <summary>A node on a new timeline.</summary>
/// <param name="Timeline">The timeline.</param>
/// <param name="Address">The node's address.</param>
/// <param name="Erased">The claim under which it has run a member, if the database has lost that claim.</param>
internal sealed record Arrival(long Timeline, string Address, ErasedClaim? Erased = null);

/// <summary>A claim that a failover has lost.</summary>
internal readonly record struct ErasedClaim(int Slot, long Number);

/// <summary>The terms on which a slot's member runs. Its replicas outlast a failover only if the counters stay the same.</summary>
/// <param name="Timeline">The only timeline that it may use; zero if the database has none.</param>
/// <param name="Losses">See <see cref="SlotStanding.Losses"/>.</param>
/// <param name="Restarts">See <see cref="FailoverRecord.Restarts"/>.</param>
internal readonly record struct SlotTerms(long Timeline, long Losses, long Restarts)
{
    public bool Continue(SlotTerms earlier) => Losses == earlier.Losses && Restarts == earlier.Restarts;
}
