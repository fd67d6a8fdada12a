namespace Akka.Smr.Explorers.Ancestry;

/// <summary>The state of an epoch's published events.</summary>
internal enum Events : byte
{
    Complete,

    /// <summary>Its members lack some, and still refer to them.</summary>
    Missing,

    /// <summary>Its own fork has trimmed them.</summary>
    Trimmed,
}

/// <summary>
/// One replica. A log has one character for each entry since the bootstrap: a digit for the entry's term within its epoch, or the letter
/// of an epoch for the snapshot with which it begins. So a log contains another if it starts with it.
/// </summary>
/// <param name="Epoch">The position of its epoch in <see cref="AncestryWorld.Epochs"/>.</param>
/// <param name="Log">Its log.</param>
/// <param name="Commit">The number of entries that it knows to be committed.</param>
internal readonly record struct Replica(int Epoch, string Log, int Commit)
{
    /// <summary>True once it has met a successor, or was fenced for one.</summary>
    public bool IsStopped { get; init; }

    public bool IsCorrupt { get; init; }

    public bool LacksEvents { get; init; }

    /// <summary>True if an operator's call has given up the log as it is now, after a fork had ended its epoch.</summary>
    public bool IsGivenUp { get; init; }

    /// <summary>True if it has had a leader at the primary since its site's last rejoin.</summary>
    public bool HasServed { get; init; }

    /// <summary>The epoch that a rejoin has promised that it follows; zero for none.</summary>
    public int Follows { get; init; }
}

/// <summary>One epoch of the group.</summary>
/// <param name="Number">Orders the epochs, as the clock does in the product.</param>
/// <param name="Voters">A bit for each replica that votes.</param>
/// <param name="Start">The kept log, followed by the epoch's letter.</param>
internal readonly record struct Epoch(int Number, int Voters, string Start)
{
    public int Parent { get; init; }

    /// <summary>The number of entries that the founder knew to be committed.</summary>
    public int KnownCommit { get; init; }

    /// <summary>The site whose copy a promotion has kept; null for any other fork.</summary>
    public string? PromotedSite { get; init; }

    public Events Events { get; init; }

    /// <summary>The entries that have been acknowledged. No replica may know of them all.</summary>
    public string Committed { get; init; } = "";

    public int Term { get; init; }

    public int Leader { get; init; } = -1;
}

/// <summary>The waiver and the discard epoch of a site's last rejoin.</summary>
/// <param name="Site">The site.</param>
/// <param name="Epoch">The primary's epoch.</param>
/// <param name="Reported">A bit for each epoch that a replica has reported.</param>
/// <param name="DiscardNumber">The highest number of an epoch of any group.</param>
internal readonly record struct Rejoin(string Site, int Epoch, int Reported, int DiscardNumber);

/// <summary>Four values that are compared by value.</summary>
internal readonly record struct Four<T>(T First, T Second, T Third, T Fourth)
{
    public T this[int index] => index switch { 0 => First, 1 => Second, 2 => Third, _ => Fourth };

    public Four<T> With(int index, T value) => index switch
    {
        0 => this with { First = value },
        1 => this with { Second = value },
        2 => this with { Third = value },
        _ => this with { Fourth = value },
    };
}

/// <summary>A state of the explorer.</summary>
internal sealed record AncestryWorld(Four<Replica> Replicas, Four<Epoch> Epochs)
{
    /// <summary>The number of epochs after the first.</summary>
    public int Forks { get; init; }

    public int Entries { get; init; }

    public int Faults { get; init; }

    public string Primary { get; init; } = AncestrySlice.East;

    /// <summary>True from a promotion until the other site rejoins.</summary>
    public bool IsOtherSiteHalted { get; init; }

    public Rejoin? Rejoin { get; init; }

    public AncestryWorld With(int index, Replica replica) => this with { Replicas = Replicas.With(index, replica) };

    public AncestryWorld With(int index, Epoch epoch) => this with { Epochs = Epochs.With(index, epoch) };

    /// <summary>Returns the epochs from the first successor to an epoch.</summary>
    public IEnumerable<int> LineTo(int epoch) => epoch == 0 ? [] : LineTo(Epochs[epoch].Parent).Append(epoch);

    public bool Descends(int epoch, int from) => epoch == from || (epoch > 0 && Descends(Epochs[epoch].Parent, from));

    public override string ToString() =>
        $"{string.Join(' ', Enumerable.Range(0, 4).Select(index => Replicas[index]))} "
        + $"{string.Join(' ', Enumerable.Range(0, Forks + 1).Select(index => Epochs[index]))} {Rejoin}";
}
