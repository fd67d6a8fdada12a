using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Hosting.Startup;

/// <summary>Marks a node of a test, which must not use the port, name, discovery or folders in the application's options.</summary>
internal sealed class TestNodeSetup : Setup
{
    public static bool IsIn(ActorSystem system) => system.Settings.Setup.Get<TestNodeSetup>().HasValue;
}
