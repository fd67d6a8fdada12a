using System.Text.Json.Serialization;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The agreement of both sites on the lease's terms. Each node stores it, and adopts later versions from other nodes.</summary>
/// <param name="Current">The terms that the node obeys. Null until the first agreement; the node then obeys its settings.</param>
/// <param name="Next">The terms that are to replace them, or null. A node that has stored them relies on no earlier terms.</param>
internal sealed record LeaseAgreement(SiteTerms? Current, SiteTerms? Next)
{
    public static LeaseAgreement None { get; } = new(null, null);

    [JsonIgnore]
    public long CurrentVersion => Current?.Version ?? 0;

    [JsonIgnore]
    public long LatestVersion => Next?.Version ?? CurrentVersion;

    /// <summary>Combines two agreements. The result does not depend on their order.</summary>
    public LeaseAgreement Merge(LeaseAgreement other)
    {
        var current = other.CurrentVersion > CurrentVersion ? other.Current : Current;
        var next = other.LatestVersion > LatestVersion ? other.Next : Next;
        return new LeaseAgreement(current, next?.Version > (current?.Version ?? 0) ? next : null);
    }
}

/// <summary>The agreement as one node stores it, with that node's own observations.</summary>
/// <param name="Agreement">The agreement.</param>
/// <param name="Address">The node's address when it adopted the current terms. Its storage counts for that address after a move.</param>
internal sealed record StoredAgreement(LeaseAgreement Agreement, string Address)
{
    /// <summary>The term of the last completed change of the primary that the node knows.</summary>
    public long Term { get; init; }

    /// <summary>The nodes of the other site that have told this node that they obey the current terms in <see cref="Term"/>.</summary>
    public IReadOnlyList<string> ObeyedBy { get; init; } = [];

    /// <summary>This node's local groups, for which those nodes need not obey the terms; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? LocalGroups { get; init; }
}

/// <summary>The part of a <see cref="SiteHello"/> that says what the sender's settings propose, and what the sender has stored.</summary>
/// <param name="Fingerprint">The <see cref="SiteTerms.Fingerprint"/> of its settings.</param>
/// <param name="Duration">The duration in its settings.</param>
/// <param name="MaxDrift">The drift in its settings.</param>
/// <param name="LocalGroups">The groups that it runs without the lease.</param>
/// <param name="Address">Its <see cref="StoredAgreement.Address"/>.</param>
internal sealed record LeaseVote(
    string Fingerprint, TimeSpan Duration, TimeSpan MaxDrift, IReadOnlyList<string> LocalGroups, string Address)
{
    public long CurrentVersion { get; init; }

    public long LatestVersion { get; init; }

    /// <summary>The term of its stored record; null if it has none, or if that record lets it serve without a lease.</summary>
    public long? LeasedTerm { get; init; }

    /// <summary>The addresses in its list of its own site. Null unless the receiver is of that site, and has other settings.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public IReadOnlyList<string>? Nodes { get; init; }
}
