using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>The one piece of work for which an operator's call waits. All work is idempotent, and may stop at any point.</summary>
internal closed record CallWork
{
    /// <summary>Sends a request to nodes after a delay. The result is the list of the reports that arrive in time.</summary>
    public sealed record Survey(SiteRequest Request, IReadOnlyList<string> Addresses, TimeSpan Delay = default) : CallWork;

    /// <summary>Reads the third site, or submits a claim if there is one. The result is a <see cref="LeaseAnswer"/>.</summary>
    public sealed record AskThirdSite(SiteTerms Terms, ClaimLease? Claim = null) : CallWork;

    /// <summary>Waits on the clock of the lease.</summary>
    public sealed record Wait(TimeSpan Time) : CallWork;

    /// <summary>Founds each group's successor, unless an earlier call has done so.</summary>
    public sealed record Found(IReadOnlyList<string> Groups, SiteDecision Decision, SitePicture Picture, long Revision) : CallWork;

    /// <summary>Asks each group to move to this site. The result is the list of the groups that have not moved yet.</summary>
    public sealed record Move(IReadOnlyList<string> Groups, SiteCut? Cut, SitePicture Picture) : CallWork;

    /// <summary>Returns the regions to service at this site.</summary>
    public sealed record Adopt(SitePicture Picture, PromotionOptions Options) : CallWork;

    /// <summary>Asks each group's successor for the last index that it has kept. The result has the answers by group.</summary>
    public sealed record ReadForks(IReadOnlyList<string> Groups, SitePicture Picture) : CallWork;

    /// <summary>Ends the call with a result.</summary>
    public sealed record Succeed(object? Result = null) : CallWork;

    /// <summary>Ends the call with an exception.</summary>
    public sealed record Fail(Exception Failure) : CallWork;
}

/// <summary>The third site's state, or the reason why it is unknown.</summary>
internal sealed record LeaseAnswer(LeaseState? State, string? Problem = null);
