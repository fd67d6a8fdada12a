using Akka.Smr.Ledger.Protos;

namespace Akka.Smr.Ledger.Tests.Support;

/// <summary>Sees every checkpoint signature that leaves a member, published or not, and checks it against the earlier ones.</summary>
internal sealed class SignatureWatch
{
    private readonly List<(string Origin, TreeHead Tree, string Key)> _signed = [];

    public List<string> Violations { get; } = [];

    public int CountOf(string key) => _signed.Count(one => one.Key == key);

    public ILedgerTransport Wrap(ILedgerTransport transport, ulong process) => new Watched(this, transport, process);

    private sealed class Watched(SignatureWatch watch, ILedgerTransport inner, ulong process) : ILedgerTransport
    {
        private Head _head = new();

        public string Group => inner.Group;

        public TimeSpan RequestTimeout => inner.RequestTimeout;

        public async Task<SmrResult<object>> Execute(object command, CancellationToken cancellationToken)
        {
            if (command is SignCheckpoint { Signature: not null } sign)
                await Check(_head.Origin, new TreeHead { Size = _head.Round.Size, Root = _head.Round.Root }, sign.Signature.Key);
            return await inner.Execute(command, cancellationToken);
        }

        public async Task<SmrResult<object>> Query(object query, long? atLeast, CancellationToken cancellationToken)
        {
            var result = await inner.Query(query, atLeast, cancellationToken);
            _head = result.Value as Head ?? _head;
            return result;
        }

        public Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken) =>
            inner.WaitForIndexAfter(index, cancellationToken);

        public Task<(string Name, string Address)> DescribeMember(CancellationToken cancellationToken) =>
            inner.DescribeMember(cancellationToken);

        public Task<object> AskMember(string address, object request, CancellationToken cancellationToken) =>
            inner.AskMember(address, request, cancellationToken);

        private async Task Check(string origin, TreeHead tree, string key)
        {
            var earlier = watch._signed.Where(one => one.Origin == origin).Select(static one => one.Tree).ToList();
            watch._signed.Add((origin, tree, key));
            var query = new CheckTree { Process = process, Signed = earlier.MaxBy(static one => one.Size) };
            if (!earlier.Contains(tree) && await inner.Query(query, 0, default) is { Value: CheckedTree { Root.IsEmpty: true } })
                watch.Violations.Add($"{key} has signed {tree} after {query.Signed} under {origin}.");
        }
    }
}
