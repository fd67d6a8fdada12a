using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Cluster.Tests.Deployments;
using Bank;
using Xunit;

namespace Akka.Smr.Cluster.Tests.Contracts;

/// <summary>Shows why <c>hocon/hyperion.conf</c> has no list of allowed types. Once this test fails, the list can be added.</summary>
public sealed class HyperionTests
{
    [Fact]
    public async Task Hyperion_rejects_a_type_listed_in_allowed_types()
    {
        var config = ConfigurationFactory.ParseString("""
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.actor.serialization-settings.hyperion.allowed-types = ["Bank.Deposit, Bank"]
            """);
        var system = ActorSystem.Create("contract", config.WithFallback(DeployedNodes.Read("hyperion")));
        var deposit = new Deposit(1);
        var serializer = system.Serialization.FindSerializerFor(deposit);

        Assert.Contains("Hyperion", serializer.GetType().Name);
        Assert.ThrowsAny<Exception>(() => serializer.ToBinary(deposit));
        await system.Terminate();
    }
}
