using Akka.Configuration;
using Akka.Smr.Runtime.Platforms;

namespace Akka.Smr;

/// <summary>The recommended Akka.NET settings for nodes with replicated actors.</summary>
public static class SmrDefaults
{
    /// <summary>
    /// Akka.Remote and dispatcher settings with which a group fails over and recovers quickly. Use them as a fallback, so that your own
    /// settings take precedence: <c>ActorSystem.Create("bank", mine.WithFallback(SmrDefaults.Config))</c>. A replica works without them,
    /// but logs a warning for each important setting that is missing.
    /// </summary>
    public static Config Config { get; } = Load();

    // A program reads the defaults before it creates the actor system, which would fail without naming the cause.
    private static Config Load()
    {
        PublishingCheck.Run();
        return ConfigurationFactory.FromResource<SmrSettings>("Akka.Smr.defaults.conf");
    }
}
