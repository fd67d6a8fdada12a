using Akka.Configuration;

namespace Akka.Smr.TestKit;

/// <summary>Configurations for the actor system of Akka's own TestKit.</summary>
public static class SmrTestConfigs
{
    /// <summary>
    /// Runs groups and regions in memory, with this system as their only member: <c>class Tests() : TestKit(SmrTestConfigs.SingleNode)</c>.
    /// An actor system without remoting needs no list of members. The journal of your persistent actors does not change.
    /// </summary>
    public static Config SingleNode { get; } = ConfigurationFactory.ParseString("""
        akka.smr.group {
          journal-plugin-id = "akka.persistence.journal.inmem"
          snapshot-plugin-id = "akka.persistence.snapshot-store.inmem"
          allow-volatile-journal = on
        }
        """);
}
