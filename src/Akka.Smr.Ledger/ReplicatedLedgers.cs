using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Extensibility;
using Akka.Smr.Ledger.Clients;
using Akka.Smr.Ledger.Store;
using Akka.Smr.Model.Settings;
using Akka.Smr.Runtime;

namespace Akka.Smr.Ledger;

/// <summary>The extension that starts this node's ledgers: as a replica on a member, and as a proxy elsewhere. Thread-safe.</summary>
public sealed class ReplicatedLedgers : IExtension
{
    internal const string Kind = "ledger";

    // Enough for an entry, and for a head with the votes and post-quantum signatures of the largest policy.
    private const int MessageBytes = 96 << 10;

    private readonly ExtendedActorSystem _system;
    private readonly ConcurrentDictionary<string, LedgerClient> _clients = new(StringComparer.Ordinal);
    private readonly Lock _starting = new();

    private ReplicatedLedgers(ExtendedActorSystem system)
    {
        _system = system;
        LedgerProcess.Of(system);
    }

    /// <summary>Returns the extension of an actor system.</summary>
    public static ReplicatedLedgers Get(ActorSystem system) => PerSystem.Get(system, static system => new ReplicatedLedgers(system));

    /// <summary>Starts a ledger without waiting for other nodes. Make the same call on all nodes.</summary>
    /// <param name="name">The name of the ledger and of its group, whose members and storage are in <c>akka.smr.groups.NAME</c>.</param>
    /// <param name="settings">The policy and keys of a member; null to read <c>akka.smr.ledgers.NAME</c>.</param>
    /// <exception cref="ConfigurationException">A setting is invalid. The message names the key.</exception>
    /// <exception cref="InvalidOperationException">The ledger has already been started.</exception>
    public LedgerClient Start(string name, LedgerSettings? settings = null) => Start(name, settings, Props.Create<LedgerMachine>());

    /// <summary>Starts a ledger whose members endorse the transactions of a contract.</summary>
    /// <inheritdoc cref="Start(string, LedgerSettings?)" />
    public LedgerClient Start<TContract>(string name, LedgerSettings? settings = null)
        where TContract : LedgerContract, new()
    {
        // A mistake in the constructor is reported here, and not as a fault of the replica.
        _ = new TContract();
        return Start(name, settings, Props.Create<LedgerMachine<TContract>>());
    }

    /// <summary>Returns the client of a ledger. <see cref="Smr.Client"/> has its group's status, members and backups.</summary>
    /// <exception cref="InvalidOperationException">The ledger has not been started on this node.</exception>
    public LedgerClient Client(string name) => Find(name)
        ?? throw new InvalidOperationException($"The ledger \"{name}\" has not been started on this node. Call Start or WithLedger first.");

    internal LedgerClient? Find(string name) => _clients.GetValueOrDefault(name);

    /// <summary>Makes a ledger on another kind of group known to <see cref="Client"/> and the HTTP routes.</summary>
    internal void Add(LedgerClient client) => _clients[client.Name] = client;

    private LedgerClient Start(string name, LedgerSettings? settings, Props machine)
    {
        lock (_starting)
        {
            if (Smr.Get(_system).Groups.Any(started => started.Name == name))
                throw new InvalidOperationException($"A group called \"{name}\" has already been started. Start each ledger once.");
            var group = new PackageGroup(_system, name, WithDefaults);
            if (group.MaxMessageBytes < MessageBytes)
            {
                throw new ConfigurationException(
                    $"The ledger \"{name}\" needs messages of {MessageBytes} bytes, but the limit is {group.MaxMessageBytes}. "
                    + $"Raise {FrameBudget.Key} or akka.smr.groups.{name}.max-command-bytes.");
            }

            var isMember = group.Start(machine, (Kind, name));
            var transport = new RaftTransport(_system, group.Client, group.Settings.RequestTimeout);
            if (isMember)
                transport.Member = LedgerMember.Start(_system, transport, settings ?? LedgerSettings.Create(name, _system.Settings.Config));
            return _clients[name] = new LedgerClient(_system, transport);
        }
    }

    // Each step of a round waits until the followers know of the last one, and no later command carries that news.
    private GroupSettings WithDefaults(GroupSettings group) => PackageGroup.LimitCommitNewsDelay(_system, group, TimeSpan.Zero);
}
