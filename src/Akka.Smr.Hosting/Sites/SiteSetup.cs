using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Hosting.Sites;

/// <summary>Carries the <see cref="SiteOptions"/> that have no HOCON key to the actor system.</summary>
internal sealed class SiteSetup(TimeSpan? maxLag) : Setup
{
    private static readonly TimeSpan DefaultMargin = TimeSpan.FromSeconds(10);

    private TimeSpan? MaxLag => maxLag;

    /// <summary>Returns the greatest lag of a healthy standby.</summary>
    public static TimeSpan MaxLagOf(ActorSystem system) =>
        system.Settings.Setup.Get<SiteSetup>().GetOrElse(null!)?.MaxLag ?? (Smr.Get(system).Site.Settings.CutInterval + DefaultMargin);
}
