using System.Text.Json.Serialization;

namespace Akka.Smr.Protocol.Sites;

/// <summary>The ways in which a site becomes the primary.</summary>
internal enum SiteChange : byte
{
    Initial = 0,
    Promotion = 1,
    SwitchOver = 2,
}

/// <summary>
/// States which site is the primary. Every node of both sites stores it, and nodes merge theirs whenever they talk. Only an operator's call
/// raises the term.
/// </summary>
/// <param name="Term">Identifies that call. It is higher than every term that the call has seen.</param>
/// <param name="Primary">The site that is the primary, or is becoming it.</param>
/// <param name="Change">How it has become the primary.</param>
internal sealed record SiteRecord(long Term, string Primary, SiteChange Change)
{
    /// <summary>The term of the first call, if the change was interrupted and repeated.</summary>
    public long FirstTerm { get; init; }

    /// <summary>True once all groups run at the new primary.</summary>
    public bool IsComplete { get; init; }

    /// <summary>True once the regions have also returned to service there.</summary>
    public bool IsFinished { get; init; }

    /// <summary>True once the operator has made the old primary the standby, after a promotion.</summary>
    public bool IsRejoined { get; init; }

    /// <summary>A standby replica may discard entries that a successor lacks if that successor's epoch is at most this.</summary>
    public long DiscardEpoch { get; init; }

    /// <summary>The same for the primary site, from its time as a standby. A region may start one of its old replicas only now.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long PrimaryDiscardEpoch { get; init; }

    /// <summary>
    /// True once nodes of both sites have agreed on the initial record. Until then it comes from the settings alone, and a site that has
    /// lost its storage may have been replaced long ago.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsAgreed { get; init; }

    /// <summary>
    /// If a halted site is promoted, the highest epoch of its groups; otherwise null. Their members are all at that site, and must not
    /// elect a leader before the promotion has forked them.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? HaltedEpoch { get; init; }

    public static SiteRecord Initial(string primary) => new(0, primary, SiteChange.Initial) { IsComplete = true, IsFinished = true };

    public long DiscardEpochOf(string site) => site == Primary ? PrimaryDiscardEpoch : DiscardEpoch;

    public SiteRole RoleOf(string site) => (site == Primary, Change, IsComplete) switch
    {
        (true, _, true) => SiteRole.Primary,
        (true, SiteChange.SwitchOver, false) => SiteRole.TakingOver,
        (true, _, false) => SiteRole.Promoting,
        (false, SiteChange.SwitchOver, false) => SiteRole.HandingOver,
        (false, SiteChange.Promotion, _) when !IsRejoined => SiteRole.Halted,
        _ => SiteRole.Standby,
    };

    /// <summary>Returns true if a site's groups may have leaders that answer clients. In a switch-over, both sites' may.</summary>
    public bool MayServe(string site) => RoleOf(site) is SiteRole.Primary or SiteRole.TakingOver or SiteRole.HandingOver;

    /// <summary>Returns true if a site was promoted and has no standby yet. No site can replace it, so it needs no lease.</summary>
    public bool ServesWithoutLease(string site) => site == Primary && Change == SiteChange.Promotion && !IsRejoined;

    /// <summary>
    /// Combines two records. The result does not depend on their order, unless they disagree about the primary of one term.
    /// </summary>
    public SiteRecord Merge(SiteRecord other) =>
        other.Term > Term ? other
        : other.Term < Term || other.Primary != Primary ? this
        : this with
        {
            IsComplete = IsComplete || other.IsComplete,
            IsFinished = IsFinished || other.IsFinished,
            IsAgreed = IsAgreed || other.IsAgreed,
            IsRejoined = IsRejoined || other.IsRejoined,
            DiscardEpoch = Math.Max(DiscardEpoch, other.DiscardEpoch),
            PrimaryDiscardEpoch = Math.Max(PrimaryDiscardEpoch, other.PrimaryDiscardEpoch),
            HaltedEpoch = HaltedEpoch ?? other.HaltedEpoch,
        };
}
