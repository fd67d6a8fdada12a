namespace Akka.Smr.Storage.Slots;

/// <summary>
/// Identifies a replica's request for a confirmation: a leader's heartbeat round, or a follower's request for a read index. A replica sends
/// only one kind in a term. The default is no request.
/// </summary>
internal readonly record struct RoundId(long Term, long Number)
{
    public bool IsAfter(RoundId other) => Term > other.Term || (Term == other.Term && Number > other.Number);
}

/// <summary>The way in which a replica treats a response.</summary>
internal enum ResponseVerdict
{
    Count,

    /// <summary>The response waits for the requester's check.</summary>
    Hold,

    /// <summary>The sender may have lost its slot, so the response confirms nothing.</summary>
    Void,
}

/// <summary>
/// The pure rule by which one check, the requester's, replaces those of all members that confirm a read. A request names the
/// <see cref="NewestClaims"/> that its sender saw last. A member that saw the same ones, with its own among them, answers without a check.
/// The responses count only if a check that began after the request still finds those claims.
/// </summary>
/// <remarks>
/// No such member then had a successor when the reads arrived, so it knew every vote that its slot had cast. Any other member checks for
/// itself: one with another database, and one that saw other claims.
/// </remarks>
/// <param name="Pending">The request whose check is running. Later requests name nothing meanwhile.</param>
/// <param name="Named">The fingerprint that it names; zero if no request is pending.</param>
/// <param name="LastVoid">The last request whose check has found other claims.</param>
internal readonly record struct DelegatedCheck(RoundId Pending, ulong Named, RoundId LastVoid)
{
    /// <summary>Returns true if a member may answer a request without a check.</summary>
    /// <param name="named">The request's fingerprint; zero for none.</param>
    /// <param name="seen">The fingerprint from the member's last check that has passed.</param>
    public static bool MaySkip(ulong named, ulong seen) => named != 0 && named == seen;

    /// <summary>Handles a new request, after which the requester begins a check.</summary>
    /// <param name="request">The request. It is after all earlier ones.</param>
    /// <param name="seen">The fingerprint from the requester's last check; zero to name none.</param>
    public DelegatedCheck OnRequested(RoundId request, ulong seen) =>
        Named == 0 && seen != 0 ? this with { Pending = request, Named = seen } : this;

    /// <summary>Returns the fingerprint to send with a request; zero for none.</summary>
    public ulong NamedBy(RoundId request) => request == Pending ? Named : 0;

    /// <summary>Handles a check that has passed.</summary>
    /// <param name="lastRequest">The last request before it began.</param>
    /// <param name="found">The fingerprint that it has found, or a later check.</param>
    public DelegatedCheck OnChecked(RoundId lastRequest, ulong found) =>
        Named == 0 || Pending.IsAfter(lastRequest) ? this : new(default, 0, found == Named ? LastVoid : Pending);

    public ResponseVerdict Judge(RoundId response) =>
        NamedBy(response) != 0 ? ResponseVerdict.Hold
        : response.IsAfter(LastVoid) ? ResponseVerdict.Count
        : ResponseVerdict.Void;
}
