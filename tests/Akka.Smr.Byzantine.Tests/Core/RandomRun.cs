using System.Text;
using System.Text.Json;
using Akka.Smr.Byzantine.Consensus;

namespace Akka.Smr.Byzantine.Tests.Core;

/// <summary>
/// One seeded height with lost messages and crashes, until the network becomes timely. The first f validators are faulty throughout: they
/// send each honest one its own choice of proposals and votes. The run records what leaves the honest ones, for the specification.
/// </summary>
internal sealed class RandomRun
{
    private const int TimelyAt = 5000;

    private readonly Random _random;
    private readonly int _faulty;
    private readonly Func<int, int> _proposer;
    private readonly Dictionary<Hash, Value> _values = [];
    private readonly List<Certified> _prevoteQuorums = [];

    public RandomRun(ulong seed)
    {
        _random = new Random((int)seed);
        var count = (seed % 10) switch { 0 => 10, 1 => 7, 2 => 6, 3 => 5, _ => 4 };
        var (first, loss) = (_random.Next(count), _random.Next(20, 60));
        (_faulty, _proposer) = ((count - 1) / 3, round => (first + round) % count);
        World = new CoreWorld(count, Enumerable.Range(_faulty, count - _faulty), _proposer) { Observe = Observe, OnDurable = OnDurable };

        // Withholding decisions makes the other validators go on voting, which is where locks matter.
        World.Delay = (from, _, _) => World.Now >= TimelyAt ? _random.Next(1, 20)
            : from.Decision is not null || _random.Next(100) < loss ? null
            : _random.Next(1, _random.Next(8) == 0 ? 600 : 30);
        World.Write = () =>
            World.Now < TimelyAt && _random.Next(8) == 0 ? (_random.Next(150), _random.Next(2) == 0, true) : (2, true, false);
        Record("founded", count, Enumerable.Range(0, _faulty), first);
        World.After(1, Misbehave);
        IsDecided = World.RunUntilDecided(120_000);
    }

    public CoreWorld World { get; }

    public bool IsDecided { get; }

    public HashSet<Vote> HonestVotes { get; } = [];

    public List<string> Trace { get; } = [];

    public int Accusations { get; private set; }

    public bool HasAccusedHonest { get; private set; }

    private void Misbehave()
    {
        for (var signer = 0; signer < _faulty; signer++)
        {
            var to = World.Nodes[_random.Next(World.Nodes.Count)];
            var round = to.Core!.Round;
            if (_proposer(round) == signer)
            {
                var old = _random.Next(2) == 0 ? _prevoteQuorums.ElementAtOrDefault(_random.Next(_prevoteQuorums.Count)) : null;
                var value = old?.Value ?? TestCommittee.ValueOf(_random.Next(5) == 0 ? "bad" : $"faulty {_random.Next(2)}");
                _values[value.Id] = value;
                var proposal = new Proposal(TestCommittee.VoteOf(signer, round, Phase.Propose, value), value, old?.Certificate);
                World.Step(to, new CoreInput.Received(signer, proposal));
            }

            var echo = _random.Next(3) > 0 ? _values.GetValueOrDefault(to.Disk?.Prevote?.Value ?? Hash.Nil) : null;
            World.Step(to, new CoreInput.Received(signer, TestCommittee.VoteOf(signer, round, (Phase)_random.Next(2, 4), echo)));
        }

        World.After(_random.Next(5, 40), Misbehave);
    }

    private void Observe(CoreEffect effect)
    {
        switch (effect)
        {
            case CoreEffect.Broadcast(Proposal proposal):
                _values[proposal.Value.Id] = proposal.Value;
                OnSent([.. proposal.Prevotes?.Votes ?? [], proposal.Vote]);
                break;
            case CoreEffect.Broadcast(Vote vote):
                OnSent([vote]);
                break;
            case CoreEffect.Broadcast(Certified certified):
                OnSent(certified.Certificate.Votes);
                if (certified.Value is not null)
                    _prevoteQuorums.Add(certified);
                break;
            case CoreEffect.Decide(var decision):
                OnSent(decision.Certificate.Votes);
                Record("decided", decision.Round, NameOf(decision.Value!.Id));
                break;
            case CoreEffect.Accuse(var vote, _):
                Accusations++;
                HasAccusedHonest |= vote.Signer >= _faulty;
                break;
        }
    }

    /// <summary>A durable vote counts as sent: after a crash, its signer uses it before repeating it.</summary>
    private void OnDurable(VoteRecord record)
    {
        if (record.Proposal is { } proposal)
            _values[proposal.Value.Id] = proposal.Value;
        OnSent(new[] { record.Proposal?.Vote, record.Prevote, record.Precommit }.OfType<Vote>());
    }

    private void OnSent(IEnumerable<Vote> votes)
    {
        foreach (var vote in votes.Where(vote => vote.Signer >= _faulty && HonestVotes.Add(vote)))
        {
            var action = vote.Phase switch { Phase.Propose => "proposed", Phase.Prevote => "prevoted", _ => "precommitted" };
            Record(action, vote.Signer, vote.Round, NameOf(vote.Value));
        }
    }

    private string NameOf(Hash value) => value == Hash.Nil ? "" : Encoding.UTF8.GetString(_values[value].Bytes.Span);

    private void Record(params object[] fields) => Trace.Add(JsonSerializer.Serialize(fields));
}
