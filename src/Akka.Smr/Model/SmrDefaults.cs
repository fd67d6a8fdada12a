using Akka.Configuration;

namespace Akka.Smr;

/// <summary>What Akka.NET itself should be told on nodes with replicated actors, in one line.</summary>
public static class SmrDefaults
{
    /// <summary>
    /// Settings of Akka.Remote and of dispatchers under which a group fails over and comes back quickly. Lay it under your own:
    /// <c>ActorSystem.Create("bank", mine.WithFallback(SmrDefaults.Config))</c>. Whatever yours say counts. A replica on a node without
    /// them works, and warns of each that matters.
    /// </summary>
    public static Config Config { get; } = ConfigurationFactory.FromResource<SmrSettings>("Akka.Smr.defaults.conf");
}
