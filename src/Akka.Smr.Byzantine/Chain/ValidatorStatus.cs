using Akka.Smr.Byzantine.Chain;

namespace Akka.Smr.Byzantine;

/// <summary>A validator's own report. Only the evidence is verified; a faulty validator can invent the rest.</summary>
public sealed record ValidatorStatus
{
    /// <summary>The validator's name.</summary>
    public required string Name { get; init; }

    /// <summary>The number of blocks that it has stored.</summary>
    public long Height { get; init; }

    /// <summary>Its round for the next block. A round above zero means that a proposer has failed.</summary>
    public int Round { get; init; }

    /// <summary>The number of amendments that it has applied.</summary>
    public int Amendments { get; init; }

    /// <summary>The number of requests that wait for a block.</summary>
    public int PendingRequests { get; init; }

    /// <summary>The validators that have been silent for three seconds, or are far behind.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];

    /// <summary>The first evidence that it has found against each validator, also against former ones.</summary>
    public IReadOnlyList<ValidatorEvidence> Evidence { get; init; } = [];

    /// <summary>Why it cannot serve requests now; null if it can.</summary>
    public string? Problem { get; init; }

    /// <summary>A problem of its ledger, such as a witness that does not cosign; null if there is none.</summary>
    public string? LedgerWarning { get; init; }

    /// <summary>The validators of the current roster against which there is evidence.</summary>
    public IReadOnlyList<string> Accused { get; init; } = [];

    /// <summary>Why the group tolerates fewer faults than it should; null if nothing is known.</summary>
    internal string? Warning => Accused.Count > 0 ? $"These validators have signed conflicting votes: {string.Join(", ", Accused)}."
        : Missing.Count > 0 ? $"These validators are missing: {string.Join(", ", Missing)}."
        : null;

    internal ExternalHealth Health => new(Math.Max(0, Tolerated - Missing.Union(Accused).Count()), Problem);

    private int Tolerated { get; init; }

    internal static ValidatorStatus From(string name, Wire.Status status, IReadOnlyList<ValidatorEvidence> found, Membership now) => new()
    {
        Name = name,
        Tolerated = now.Faulty,
        Height = status.Height,
        Round = status.Round,
        Amendments = status.RosterNumber,
        PendingRequests = status.Pending,
        Missing = [.. now.Validators.Select(static key => key.Name).Intersect(status.Missing)],
        Evidence = found,
        Accused = [.. now.Validators.Intersect(found.Select(static one => one.Key)).Select(static key => key.Name)],
        Problem = status.Problem.Length > 0 ? PeerText.Of(status.Problem) : null,
        LedgerWarning = status.LedgerWarning.Length > 0 ? PeerText.Of(status.LedgerWarning) : null,
    };
}
