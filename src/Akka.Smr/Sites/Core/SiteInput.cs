using Akka.Smr.Protocol.Sites;
using Akka.Smr.Runtime;

namespace Akka.Smr.Sites.Core;

/// <summary>An event that a <see cref="SiteNode"/> handles in one step.</summary>
internal closed record SiteInput : ILocalMessage
{
    /// <summary>The heartbeat interval has passed, or the node has just started.</summary>
    public sealed record Tick : SiteInput;

    /// <summary>The store has been read. The state is null if the node has stored none.</summary>
    public sealed record Loaded(SiteState? State) : SiteInput;

    /// <summary>The stored state is corrupt, and may be rebuilt from the other nodes.</summary>
    public sealed record LoadedCorrupt(string Cause) : SiteInput;

    /// <summary>The state of the last <see cref="SiteEffect.Store"/> is durable.</summary>
    public sealed record Stored : SiteInput;

    /// <summary>The last <see cref="SiteEffect.Load"/> or <see cref="SiteEffect.Store"/> has failed.</summary>
    public sealed record StoreFailed(string Fault) : SiteInput;

    /// <summary>A scrub has found the durable state corrupt.</summary>
    public sealed record Rewrite : SiteInput;

    public sealed record Hello(SiteSender From, SiteHello Message) : SiteInput;

    public sealed record Request(SiteSender From, SiteRequest Message) : SiteInput;

    /// <summary>The answer to the node's own request for an inventory.</summary>
    public sealed record Report(SiteReport Message) : SiteInput;

    /// <summary>A node has answered a <see cref="SiteEffect.Probe"/>: it runs, but has no site actor.</summary>
    public sealed record SiteMissing(string Address) : SiteInput;

    /// <summary>The <see cref="SiteEffect.ReleaseRegions"/> has ended.</summary>
    public sealed record RegionsReleased(bool HasSucceeded) : SiteInput;

    /// <summary>An operator's call begins. The caller chooses the id.</summary>
    public sealed record Called(long Call, SiteCommand Command) : SiteInput;

    /// <summary>A call's <see cref="CallWork"/> is done. Each kind of work names its result.</summary>
    public sealed record WorkDone(long Call, object? Result) : SiteInput;

    /// <summary>A call was cancelled, or its work has failed. Nothing is undone.</summary>
    public sealed record Abandoned(long Call) : SiteInput;
}

/// <summary>The sender of a message.</summary>
/// <param name="Address">The address of its node.</param>
/// <param name="ReplyTo">The host's handle for an answer. The node only passes it back.</param>
internal sealed record SiteSender(string Address, object ReplyTo);

/// <summary>An operator's call.</summary>
internal closed record SiteCommand
{
    /// <summary>Ends with a <see cref="PromotionPlan"/>.</summary>
    public sealed record InspectPromotion : SiteCommand;

    /// <summary>Ends with a <see cref="PromotionReport"/>.</summary>
    public sealed record Promote(PromotionOptions Options) : SiteCommand;

    public sealed record SwitchOver : SiteCommand;

    public sealed record Rejoin(bool IsConfirmed) : SiteCommand;
}
