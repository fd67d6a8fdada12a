using Akka.Actor;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Randomness;

namespace Akka.Smr.Ledger.Store;

/// <summary>Registers the ledger's serializer in an actor system, and identifies this run of the system.</summary>
internal sealed class LedgerProcess : IExtension
{
    private LedgerProcess(ActorSystem system)
    {
        Id = RandomSource.For(system, "ledger process").NextULong();
        system.Settings.InjectTopLevelFallback(LedgerSettings.Reference);
    }

    /// <summary>A random number that no restart and no copy of the node's disk has.</summary>
    public ulong Id { get; }

    public static LedgerProcess Of(ActorSystem system) => PerSystem.Get(system, static system => new LedgerProcess(system));
}
