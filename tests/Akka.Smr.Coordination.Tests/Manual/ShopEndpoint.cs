using Akka.Actor;
using Akka.Smr.Coordination.Services;

namespace Akka.Smr.Coordination.Tests.Manual;

public static class ShopEndpoint
{
    // GET /shops?index=42&wait=30 returns when the list differs from the list at revision 42, or after 30 seconds.
    public static Task<ServiceList> Get(ActorSystem system, long index, int wait) => index == 0
        ? Coordination.Get(system).Services.Find("shop")
        : Coordination.Get(system).Services.FindNext("shop", index, TimeSpan.FromSeconds(wait));
}
