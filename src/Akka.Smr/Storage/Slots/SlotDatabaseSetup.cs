using Akka.Actor;
using Akka.Actor.Setup;

namespace Akka.Smr.Storage.Slots;

/// <summary>Replaces the database of all slots of an actor system, given a group's settings. The test kit uses it.</summary>
internal sealed class SlotDatabaseSetup(Func<ActorSystem, GroupSettings, ISlotDatabase> open) : Setup
{
    public Func<ActorSystem, GroupSettings, ISlotDatabase> Open => open;
}
