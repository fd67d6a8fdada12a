using System.Diagnostics.Metrics;
using System.Net;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Byzantine.Storage;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Byzantine.Validators;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Raft.Membership;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Dispatchers;
using Akka.Smr.Storage.Journal;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Losses;

namespace Akka.Smr.Byzantine;

/// <summary>One member of a Byzantine group. It runs until its actor system terminates. Thread-safe.</summary>
public sealed class Validator
{
    private readonly ValidatorMonitor _monitor;
    private readonly Smr _smr;
    private readonly string _group;

    internal Validator(ExtendedActorSystem system, Props stateMachine, ValidatorSetup setup)
    {
        (_smr, _group) = (Smr.Get(system), setup.Genesis.Name);
        var settings = SettingsOf(system, setup.Genesis) with { Sessions = setup.Sessions };
        var persistence = Persistence.Persistence.Instance.Apply(system);
        var chain = PluginInstances.DeclareAndValidate(system, setup.Folder?.StoreIn("chain", settings, system) ?? settings);
        var replica = setup.Folder?.StoreIn("replica", settings, system) ?? settings;
        var meter = new Meter(Observability.SmrMetrics.MeterName);
        _monitor = new ValidatorMonitor(meter, _group, setup.Key.Name);
        system.RegisterOnTermination(meter.Dispose);
        var actor = system.SystemActorOf(
            Props.Create<ValidatorActor>(setup, persistence.JournalFor(chain.JournalPluginId), _monitor)
                .OnDispatcher(SmrDispatchers.Replicas),
            $"smr-validator-{_group}");

        // Existing replicas have stored this id, in which both bits of the GUID's variant are set.
        var idBytes = setup.Genesis.Hash.ToArray().AsSpan(0, 16);
        idBytes[8] |= 0b1100_0000;
        var id = LossCheckMark.Mark(new Guid(idBytes), isChecked: true);
        actor.Tell(new ValidatorActor.Open(() =>
        {
            var order = new ExternalOrder(new GroupId(id, 0), actor, () => Status.Health, () => _monitor.FormatWarning);
            _smr.Start(replica with { ExternalOrder = order }, stateMachine);
            return Replica;
        }));
    }

    /// <summary>The configuration that a validator's actor system needs.</summary>
    public static Config Config { get; } = ConfigurationFactory.ParseString("akka.smr.restrict-payload-types = on");

    /// <summary>The validator's status, which is renewed five times a second.</summary>
    public ValidatorStatus Status => _monitor.Status;

    /// <summary>The validator's own copy of the state, for events, local queries and backups without a leader.</summary>
    /// <remarks>Events and answers wait until a quorum has had the same results. The state itself is not compared.</remarks>
    public SmrClient Replica => _smr.Client(_group);

    /// <summary>The warnings of this validator and of its ledger; null if there are none.</summary>
    internal string? Warnings => NodeWarnings.Of(_smr.System).FindOthers(_group, region: "");

    /// <summary>The log index of the last block that was stored before the start. Until the replica has it, it is replaying.</summary>
    internal long IndexAtStart => _monitor.IndexAtStart;

    /// <summary>Creates a validator's key in its data folder, unless it is there already. Returns the public key for the roster.</summary>
    /// <exception cref="IOException">The folder cannot be written, or belongs to another validator.</exception>
    public static VerifyingKey CreateKey(string dataFolder, string name) => new ValidatorFolder(dataFolder).CreateKey(name);

    /// <summary>Starts a validator. The task completes when it listens and has opened its storage, without waiting for others.</summary>
    /// <exception cref="ConfigurationException">An option is missing, or a setting cannot work on a validator.</exception>
    /// <exception cref="IOException">The port is in use, or the stored data is lost, corrupt or another group's.</exception>
    public static Task<Validator> Start(ActorSystem system, Props stateMachine, ValidatorOptions options) =>
        Start(system, stateMachine, options, application: null);

    internal static async Task<Validator> Start(
        ActorSystem system, Props stateMachine, ValidatorOptions options, IValidatorApplication? application)
    {
        ArgumentNullException.ThrowIfNull(stateMachine);
        var genesis = options.Genesis ?? throw new ConfigurationException("A validator needs a Genesis. Set it to Genesis.Load(file).");
        Require(!string.IsNullOrWhiteSpace(options.DataFolder), "needs a DataFolder. Set it to the folder that has its key");
        Require(
            IPEndPoint.TryParse(options.Listen, out var endpoint) && endpoint.Port > 0,
            $"cannot listen on \"{options.Listen}\". Set Listen to an IP address and a port, such as 0.0.0.0:7400");
        var folder = new ValidatorFolder(options.DataFolder);
        var key = folder.LoadKey();
        var network = new GrpcNetwork(key, genesis.Signatures);
        var listener = await GrpcListener.Start(endpoint!, network).ConfigureAwait(false);
        try
        {
            var setup = new ValidatorSetup(genesis, key, network, folder) { AllowsCopies = options.AllowCopies, Application = application };
            var validator = new Validator((ExtendedActorSystem)system, stateMachine, setup);
            await Task.WhenAny(validator._monitor.Opened.Task, system.WhenTerminated)
                .Unwrap().ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            system.RegisterOnTermination(() => listener.DisposeAsync().AsTask().Wait());
            return validator;
        }
        catch
        {
            await listener.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static GroupSettings SettingsOf(ExtendedActorSystem system, Genesis genesis)
    {
        const string NodeName = "validator";
        var (settings, json) = (GroupSettings.Create(genesis.Name, system.Settings.Config), UserJson.Of(system.Serialization));
        Require(json.AllowedTypesFor([]) is not null, "needs akka.smr.restrict-payload-types = on. Add Validator.Config to the system's");

        // A remote peer could send the replica anything. Remoting also binds other serializers, which would change the digests.
        Require(system.Provider is LocalActorRefProvider, "cannot run beside Akka.Remote. Give it an actor system with provider = local");
        Require(settings.RestoreFrom.Length == 0, "cannot start from a backup, which the others could not verify. Remove restore-from");
        Require(
            settings is { Members.Count: 0, BootstrapExpect: 0, Lease: null, CommitQuorum: 0, StateMachineVersionLimit: 0 },
            "follows its roster. Remove members, bootstrap-expect, the lease, commit-quorum and the version limit from its group");
        Require(!Smr.Get(system).Settings.Site.IsEnabled, "has no standby site. Remove akka.smr.site");
        Require(
            settings.Backup.Directory.Length + Smr.Get(system).Settings.Backup.Directory.Length == 0,
            "has no leader to confirm scheduled backups and archives. Remove backup.directory, and call Replica.Backup");
        Require(
            settings.Feed is { ExplicitMaxBytes: null or 0, ExplicitMaxAge: null or { Ticks: 0 }, MaxEvents: 0, TrimPassed: false },
            "keeps all events, as it keeps all blocks. Remove the limits of its group's feed");
        Require(Smr.Get(system).Groups.All(group => group.Name != genesis.Name), $"cannot start, because {genesis.Name} already runs here");
        return settings with
        {
            NodeName = NodeName,
            Members = [new MemberAddress(NodeName, system.Provider.DefaultAddress.ToString())],
            Repair = false,
        };
    }

    private static void Require(bool condition, string problem)
    {
        if (!condition)
            throw new ConfigurationException($"A validator {problem}.");
    }
}
