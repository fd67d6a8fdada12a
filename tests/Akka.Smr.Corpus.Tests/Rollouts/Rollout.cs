using System.Collections.Immutable;
using Akka.Actor.Setup;
using Akka.Serialization;
using Akka.Smr.TestKit;
using Akka.Smr.TestKit.Clusters;

namespace Akka.Smr.Corpus.Tests.Rollouts;

/// <summary>Three simulated nodes that host many changes at once, and get the new build one after another.</summary>
public sealed class Rollout
{
    /// <summary>The number of a command of the new build, after its leader has logged others while old members run.</summary>
    public const int LateCommand = 9;

    private static readonly string[] Nodes = ["n1", "n2", "n3"];

    private readonly SimulatedWorld _world;
    private readonly IReadOnlyList<Deployed> _deployed;
    private readonly ImmutableDictionary<Type, Type> _originals;

    private Rollout(SimulatedWorld world, IReadOnlyList<Deployed> deployed)
    {
        (_world, _deployed) = (world, deployed);
        _originals = deployed.SelectMany(static one => one.Change.Originals).ToImmutableDictionary();
        var names = deployed.Select(static one => (one.Name, one.IsActor)).ToList();
        foreach (var node in Nodes)
            world.AddNode(node, CorpusCluster.ConfigurationOf(node, names));
    }

    /// <summary>Runs changes through an orderly and an unclean restart, with commands and a leader of each build.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="hasSnapshot">False if the first upgraded node has only a log, and so no description of the earlier types.</param>
    public static IReadOnlyList<Deployed> Run(IEnumerable<Change> changes, bool hasSnapshot = true)
    {
        var deployed = changes.SelectMany(static one => new Deployed[] { new(one, isActor: false), new(one, isActor: true) })
            .Where(static one => one.Expected is not null).ToList();
        SimulatedWorld.Run(1, world => new Rollout(world, deployed).Play(hasSnapshot));
        return deployed;
    }

    private void Play(bool hasSnapshot)
    {
        Array.ForEach(Nodes, node => Start(node, isNew: false));
        Each(static one => one.AwaitLeader("n1"));
        Send(leader: "n1", "n2", "n2", "n2", "n2");
        if (hasSnapshot)
            Each(static one => one.TakeSnapshot("n3"));
        Upgrade("n3", isOrderly: hasSnapshot);
        Send(leader: "n1", "n1", "n3");
        Send(leader: "n3", "n3", "n1", "n3");
        Upgrade("n1", isOrderly: false);
        Upgrade("n2", isOrderly: true);
        Send(leader: "n2", "n1", "n2");
    }

    private void Start(string node, bool isNew)
    {
        _world[node].Start();
        Each(one => one.Start(_world, _world[node], isNew));
    }

    private void Upgrade(string node, bool isOrderly)
    {
        if (isOrderly)
            _world.RunUntil(_world[node].Leave(), TimeSpan.FromMinutes(5));
        else
            _world[node].Kill();
        var binder = NewtonSoftJsonSerializerSetup.Create(settings => settings.SerializationBinder = new ChangedTypeBinder(_originals));
        _world[node].Install(NewSerializers.Config, ActorSystemSetup.Create(binder, NewSerializers.Setup));
        Start(node, isNew: true);
        Each(one => one.AwaitLeader(node));
        Check();
    }

    private void Send(string leader, params string[] entrances)
    {
        Each(one => one.Lead(leader));
        foreach (var node in entrances)
            Each(one => one.Send(node));
        Check();
    }

    private void Check()
    {
        // The followers apply the commands, and then the leader's receipts.
        _world.RunFor(TimeSpan.FromSeconds(3));
        foreach (var node in Nodes)
            Each(one => one.Check(node));
    }

    private void Each(Action<Deployed> part)
    {
        foreach (var one in _deployed)
            one.Attempt(() => part(one));
    }
}
