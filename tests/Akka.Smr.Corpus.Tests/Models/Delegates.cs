using System.Runtime.Serialization;
using Stateless;

namespace Akka.Smr.Corpus.Tests.Models;

/// <summary>States whose constructors create delegates that change them.</summary>
public static class Delegates
{
    public static DomainModel RegisteredHandlers => Entities.Hosting<Account>("registered-handlers") with { RepliesWithText = true };

    public static DomainModel StatelessMachine => Entities.Hosting<Door>("stateless") with { RepliesWithText = true };

    public static DomainModel ComparersThatReadTheState => Entities.Hosting<Ranking>("state-in-comparer") with { RepliesWithText = true };

    public sealed class Ranking : Entities.IEntity
    {
        [Transient]
        private readonly SortedDictionary<int, bool> _ascending;

        [Transient]
        private readonly SortedSet<int> _descending;

        public Ranking() => (_ascending, _descending) = (new(Comparer<int>.Create((x, y) => Scores[x] - Scores[y])), new(new Best(this)));

        public List<int> Scores { get; set; } = [];

        public void Apply(int number)
        {
            Scores.Add(number * 5 % 11);
            Rank(Scores.Count - 1);
        }

        public override string ToString() => $"{Join(_ascending.Keys)} {Join(_descending)}";

        private void Rank(int player) => _ascending[player] = _descending.Add(player);

        [OnDeserialized]
        internal void RankAll(StreamingContext context) => Enumerable.Range(0, Scores.Count).ToList().ForEach(Rank);

        private sealed class Best(Ranking owner) : IComparer<int>
        {
            public int Compare(int x, int y) => owner.Scores[y] - owner.Scores[x];
        }
    }

    public sealed class Account : Entities.IEntity
    {
        private readonly Dictionary<Type, Action<object>> _handlers = [];

        public Account() => _handlers[typeof(int)] = amount => Balance += (int)amount;

        public int Balance { get; private set; }

        public void Apply(int number) => _handlers[typeof(int)](number);

        public override string ToString() => $"{Balance}";
    }

    public sealed class Door : Entities.IEntity
    {
        [Transient]
        private readonly StateMachine<bool, string> _machine;

        public Door()
        {
            _machine = new StateMachine<bool, string>(() => IsOpen, isOpen => IsOpen = isOpen);
            _machine.Configure(false).Permit("push", true);
            _machine.Configure(true).OnEntry(() => Openings++).Permit("push", false);
        }

        public bool IsOpen { get; private set; }

        public int Openings { get; private set; }

        public void Apply(int number) => _machine.Fire("push");

        public override string ToString() => $"{IsOpen} {Openings}";
    }
}
