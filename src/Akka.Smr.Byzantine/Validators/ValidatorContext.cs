using Akka.Actor;
using Akka.Event;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Storage;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Model.Settings;
using Akka.Smr.Raft.Sessions;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>The start-up parameters of a validator. The folder is null in a simulation.</summary>
internal sealed record ValidatorSetup(Genesis Genesis, SigningKey Key, INetwork Network, ValidatorFolder? Folder)
{
    /// <inheritdoc cref="ValidatorOptions.AllowCopies" />
    public bool AllowsCopies { get; init; }

    public IValidatorApplication? Application { get; init; }

    /// <summary>The limits of sessions. Only tests change them.</summary>
    public SessionOptions Sessions { get; init; } = Limits.Sessions;
}

/// <summary>The storage, clocks and network that the parts of a validator share. All parts run in its actor.</summary>
internal sealed class ValidatorContext
{
    public ValidatorContext(ValidatorSetup setup, IActorRef journal, IActorContext actor, ActorTimers timers)
    {
        (Genesis, Key, Network, _) = Setup = setup;
        (System, Timers, Log) = (actor.System, timers, actor.GetLogger());
        Blocks = new BlockStore(Stream("blocks"), Stream("blocks"), Genesis);
        Votes = new VoteStore(Stream("votes"), Genesis);
        Evidence = new EvidenceStore(Stream("evidence"));
        Results = new ResultsStore(Stream("results"));
        (Copies, ResultCheck) = (new CopyDetector(this), new ResultCheck(this));
        Levels = new LevelAnnouncements(Key, FeatureLevelHold.AnnouncedBy(System), Genesis.Signatures);

        RecordStream Stream(string name) => new(actor, journal, $"validator-{name}");
    }

    public ActorSystem System { get; }

    public ValidatorSetup Setup { get; }

    public Genesis Genesis { get; }

    public SigningKey Key { get; }

    public INetwork Network { get; }

    public ActorTimers Timers { get; }

    public ILoggingAdapter Log { get; }

    public BlockStore Blocks { get; }

    public VoteStore Votes { get; }

    public EvidenceStore Evidence { get; }

    public ResultsStore Results { get; }

    public CopyDetector Copies { get; }

    public ResultCheck ResultCheck { get; }

    public LevelAnnouncements Levels { get; }

    public Membership Membership => Blocks.Membership;

    /// <summary>The other validators. They include those of a later roster in the genesis file, from which a new one catches up.</summary>
    public IReadOnlyList<VerifyingKey> Peers { get; private set; } = [];

    public Heartbeats Heartbeats => field ??= new(this);

    public long UtcTicks => System.Scheduler.Now.UtcTicks;

    public TimeSpan Clock => System.Scheduler.MonotonicClock;

    public void Connect(IActorRef receiver)
    {
        var (roster, latest) = (Membership.Roster, Genesis.Memberships[^1]);
        var validators = (latest.Number > Membership.Number ? latest.Roster.Validators : []).Concat(roster.Validators)
            .DistinctBy(static one => one.Key).Where(one => !one.Key.Equals(Key.PublicKey)).ToList();
        Peers = [.. validators.Select(static one => one.Key)];

        // A new validator has no blocks yet, but must answer the operator that is about to submit its amendment.
        var later = Genesis.Memberships.TakeLast(2).Where(one => one.Number > Membership.Number);
        Network.Connect(receiver, validators, [.. roster.Clients, .. roster.Operators, .. later.SelectMany(one => one.Roster.Operators)]);
    }

    public void Broadcast(Wire.Frame frame)
    {
        foreach (var peer in Peers)
            Network.Send(peer, frame);
    }
}
