using Akka.Event;
using Akka.Smr.Protocol;
using Akka.Smr.Protocol.Sites;

namespace Akka.Smr.Sites.Core;

/// <summary>An action that a <see cref="SiteNode"/> asks of its host. The host executes the effects of a step in their order.</summary>
internal closed record SiteEffect
{
    /// <summary>Reads the stored state.</summary>
    public sealed record Load : SiteEffect;

    /// <summary>Writes the state. The node has at most one write in flight.</summary>
    public sealed record Store(SiteState State) : SiteEffect;

    /// <summary>Makes the node's lease follow a state that was read or stored, and shows that state to the replicas.</summary>
    public sealed record Obey(SiteState State) : SiteEffect;

    /// <summary>Shows a new view to the replicas, proxies and regions.</summary>
    public sealed record Publish(SiteView View) : SiteEffect;

    /// <summary>Shows another node's hello to the replicas.</summary>
    public sealed record Heard(string Address, SiteHello Hello) : SiteEffect;

    /// <summary>Sends a message to the site actor of a node.</summary>
    public sealed record Send(string Address, ISmrMessage Message) : SiteEffect;

    public sealed record Reply(SiteSender To, SiteHello Hello) : SiteEffect;

    /// <summary>Executes the step of a request, adds what only the host knows to the report, and sends it.</summary>
    public sealed record Answer(SiteSender To, SiteRequest Request, SiteReport Report) : SiteEffect;

    /// <summary>Asks whether a silent node runs without a site actor.</summary>
    public sealed record Probe(string Address) : SiteEffect;

    /// <summary>Returns the regions to service that were prepared for a switch-over.</summary>
    public sealed record ReleaseRegions : SiteEffect;

    /// <summary>Reports sentences to the operator, and then does a call's next work.</summary>
    public sealed record Proceed(long Call, IReadOnlyList<string> Progress, CallWork Work) : SiteEffect;

    public sealed record Log(LogLevel Level, string Text) : SiteEffect;
}
