using Akka.Actor;

namespace Akka.Smr.Coordination.Tests.Manual;

public static class Greeter
{
    public static async Task<string?> Greet(ActorSystem system)
    {
        var keys = Coordination.Get(system).Keys;
        await keys.Put("greeting", "hello");
        return (await keys.Get("greeting"))?.Text;
    }
}
