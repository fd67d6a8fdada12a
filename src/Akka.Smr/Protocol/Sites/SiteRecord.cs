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
    /// <summary>Explains a contested record, with the remedy.</summary>
    public const string ContestedText =
        "Neither site serves, and both keep their data. Each was promoted while the other was stopped, and a clock was wrong, so it is "
        + "unknown which promotion was later. Correct the clocks, and stop the site whose commands you give up. Then call "
        + "SiteClient.Promote at the other, with PromotionOptions.OtherSiteIsStopped and PromotionOptions.AcceptInconsistentCut. Wipe "
        + "the stopped site before it rejoins.";

    /// <summary>The term of the first call, if the change was interrupted and repeated.</summary>
    public long FirstTerm { get; init; }

    /// <summary>True once all groups run at the new primary.</summary>
    public bool IsComplete { get; init; }

    /// <summary>True once the regions have also returned to service there.</summary>
    public bool IsFinished { get; init; }

    /// <summary>True once the operator has made the old primary the standby, after a promotion.</summary>
    public bool IsRejoined { get; init; }

    /// <summary>The primary's highest epoch at a rejoin of the standby. It counts as consent only for a fork without terms.</summary>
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

    /// <summary>
    /// The lowest term of a cut from which this change may continue. It is <see cref="FirstTerm"/> if the new primary was handing over or
    /// halted, and zero if it is unknown.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long MinCutTerm { get; init; }

    /// <summary>For a promotion, the term of the last other change that it has seen; null if that is unknown.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? KnownTerm { get; init; }

    /// <summary>The term of a promotion of the other site that this one has replaced, and may not have seen; zero for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long RivalTerm { get; init; }

    /// <summary>True if the term of this promotion or of its rival may not be the time of its call.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasClockFault { get; init; }

    /// <summary>True if the other site may have been promoted later than the primary. Neither site serves then.</summary>
    [JsonIgnore]
    public bool IsContested => HasNoStandby && RivalTerm > KnownTerm && HasClockFault;

    /// <summary>True from a promotion until the other site rejoins.</summary>
    [JsonIgnore]
    public bool HasNoStandby => Change == SiteChange.Promotion && !IsRejoined;

    public static SiteRecord Initial(string primary) => new(0, primary, SiteChange.Initial) { IsComplete = true, IsFinished = true };

    public long DiscardEpochOf(string site) => site == Primary ? PrimaryDiscardEpoch : DiscardEpoch;

    /// <summary>Returns the higher of the two sites' discard epochs.</summary>
    public long HighestDiscardEpoch() => Math.Max(DiscardEpoch, PrimaryDiscardEpoch);

    public SiteRole RoleOf(string site) => (site == Primary, Change, IsComplete) switch
    {
        (true, _, true) when IsContested => SiteRole.Halted,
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
    public bool ServesWithoutLease(string site) => site == Primary && HasNoStandby && !IsContested;

    /// <summary>Returns true if a leader with this record moves its group for the call with a term.</summary>
    public bool AllowsMove(long term) => !IsComplete && Term == term;

    /// <summary>
    /// Returns true if a replica with this record may tell the call with a term that its group need not move. With an earlier record, it
    /// could still move the group away for an earlier call.
    /// </summary>
    public bool AnswersMove(long term) => Term >= term;

    /// <summary>
    /// Returns the lowest term of a cut that a site may use. A node that was down can have one from an earlier time as the standby, which
    /// lacks all commands that its site has taken since.
    /// </summary>
    public long MinCutTermOf(string site) => site == Primary && !IsComplete ? MinCutTerm : FirstTerm;

    /// <summary>Returns the members that version 1.1.0 has. The third site's replicas must store the same in every version.</summary>
    public SiteRecord ForThirdSite() =>
        this with { HaltedEpoch = null, MinCutTerm = 0, KnownTerm = null, RivalTerm = 0, HasClockFault = false };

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
            MinCutTerm = Math.Max(MinCutTerm, other.MinCutTerm),
            KnownTerm = KnownTerm ?? other.KnownTerm,
            RivalTerm = Math.Max(RivalTerm, other.RivalTerm),
            HasClockFault = HasClockFault || other.HasClockFault,
        };
}
