using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Validators;
using Akka.Smr.Retries;
using Google.Protobuf;
using Xunit;

namespace Akka.Smr.Byzantine.Tests.Support;

/// <summary>Real validators, replicas and clients on simulated nodes. Validators are named v0, v1 and so on.</summary>
internal sealed class VirtualGroup
{
    private readonly Dictionary<string, Validator> _validators = [];
    private readonly Dictionary<string, ByzantineClient> _clients = [];
    private readonly Config _config;

    public VirtualGroup(SimulatedWorld world, ValidatorRoster roster, string settings = "")
    {
        (World, Network, Genesis) = (world, new VirtualNetwork(world), Genesis.Create("counter", roster, SimulatedWorld.Epoch));
        _config = Validator.Config.WithFallback($$"""
            akka.actor.provider = local
            akka.smr { random-seed = {{world.Seed}}, group.raft.snapshot-after-entries = 20 }
            {{settings}}
            """);
    }

    public SimulatedWorld World { get; }

    public VirtualNetwork Network { get; }

    public Genesis Genesis { get; }

    public Func<string, Props> Machine { get; set; } = static node => Counter.On(node);

    /// <summary>Prepares the system of a validator that is about to start, and changes its parameters.</summary>
    public Func<ActorSystem, ValidatorSetup, ValidatorSetup> Prepare { get; set; } = static (_, setup) => setup;

    public List<string> Names => [.. Genesis.Roster.Validators.Select(static one => one.Key.Name)];

    public Validator this[string name] => _validators[name];

    public static void Run(
        Action<VirtualGroup> script, ulong seed = 1, ValidatorRoster? roster = null, Func<string, Props>? machine = null,
        string? held = null)
    {
        SimulatedWorld.Run(seed, world =>
        {
            var group = new VirtualGroup(world, roster ?? Parties.Roster());
            group.Machine = machine ?? group.Machine;
            if (held is not null)
                group.Hold(held, FeatureLevels.ReleaseOf(FeatureLevels.Previous));

            // A filter signs votes for a faulty validator, which must not halt when it learns of them.
            group.Prepare = static (_, setup) => setup with { AllowsCopies = true };
            script(group.RestartAll());
        });
    }

    public VirtualGroup RestartAll()
    {
        Names.ForEach(name => Restart(name));
        AwaitAgreement(Names);
        return this;
    }

    /// <summary>Starts a validator, after crashing it if it runs. The node "v0-copy" has the key of v0.</summary>
    public void Restart(string name, Genesis? genesis = null)
    {
        var key = Parties.Key(name.Split('-')[0]);
        var setup = new ValidatorSetup(genesis ?? Genesis, key, Network.Attach(key.PublicKey, name), Folder: null);
        if (Node(name).State != NodeState.Down)
            Node(name).Crash();
        var system = (ExtendedActorSystem)Node(name).Start();
        _validators[name] = new Validator(system, Machine(name), Prepare(system, setup));
    }

    /// <summary>Sets a validator's hold on the feature level, from its next start.</summary>
    public void Hold(string name, string release) => Node(name).Reconfigure($"akka.smr-upgrade.hold-feature-level = \"{release}\"");

    public GroupStatus StatusOf(string name) => Await(this[name].Replica.Status());

    public ByzantineClient Client(string name = "ann")
    {
        if (_clients.TryGetValue(name, out var known))
            return known;
        var (key, system) = (Parties.Key(name), _clients.Count == 0 ? Node("clients").Start() : Node("clients").System);
        return _clients[name] = new(system, Genesis, key, Network.Attach(key.PublicKey)) { Timeout = TimeSpan.FromSeconds(60) };
    }

    public T Await<T>(Task<T> task) => World.RunUntil(task, TimeSpan.FromMinutes(2));

    public SmrResult<long> Execute(object command, string client = "ann") => Await(Client(client).Execute<long>(command));

    public long Add(long amount = 1, string client = "ann") => Execute(new Add(amount), client).ValueOrThrow();

    public void AddEach(int times) => Enumerable.Range(0, times).ToList().ForEach(_ => Add());

    public T Query<T>(object query) => Await(Client().Query<T>(query)).ValueOrThrow();

    public long LocalTotal(string name) => Await(this[name].Replica.Query<long>(new GetTotal(), ReadConsistency.Local)).ValueOrThrow();

    public void RunFor(double seconds) => World.RunFor(TimeSpan.FromSeconds(seconds));

    /// <summary>Waits until these validators are ready and have the same digest.</summary>
    public void AwaitAgreement(params IReadOnlyList<string> names)
    {
        for (var attempt = 0; attempt < 120; attempt++)
        {
            RunFor(0.5);
            if (names.All(name => this[name].Status.Problem is null)
                && names.DistinctBy(name => Await(this[name].Replica.Digest()).Chain).Count() == 1)
                return;
        }

        Assert.Fail(string.Join('\n', names.Select(name => (name, this[name].Status.Height, this[name].Status.Problem))));
    }

    /// <summary>Signs a vote again, for another value.</summary>
    public Wire.Vote Resign(string signer, Wire.Vote vote, Hash value)
    {
        var statement = vote.Read().Statement with { Value = value };
        return new Vote(statement, vote.Signer, Parties.Key(signer).Sign(Genesis.Signatures.OfVote(statement))).ToWire();
    }

    /// <summary>Changes the block in a frame, if it has a proposal, as its proposer can.</summary>
    public Wire.Frame Tamper(string signer, Wire.Frame frame, Action<Wire.Block> change)
    {
        if (frame.Proposal is not { } proposal)
            return frame;
        var block = Wire.Block.Parser.ParseFrom(proposal.Block);
        change(block);
        (proposal.Block, proposal.Vote) = (block.ToByteString(), Resign(signer, proposal.Vote, Hash.Of(block.ToByteArray())));
        return frame;
    }

    /// <summary>Replaces the replies in a frame with a well-formed and signed lie.</summary>
    public Wire.Frame Lie(string signer, Wire.Frame frame)
    {
        if (frame.Replies is not { } signed)
            return frame;
        var replies = Wire.Replies.Parser.ParseFrom(signed.Content);
        foreach (var reply in replies.Items)
            reply.Payload = WireCodec.Wrap(Extensibility.EntityMessages.Encode(World["clients"].System.Serialization, -666L));
        signed.Content = replies.ToByteString();
        signed.Signature = WireCodec.Wrap(Parties.Key(signer).Sign(Genesis.Signatures.OfReplies(signed.Content)));
        return frame;
    }

    public SimulatedNode Node(string name) => World.Nodes.FirstOrDefault(node => node.Name == name) ?? World.AddNode(name, _config);
}
