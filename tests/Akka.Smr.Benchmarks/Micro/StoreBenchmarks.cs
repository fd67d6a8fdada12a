using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Store;
using BenchmarkDotNet.Attributes;
using Google.Protobuf;

namespace Akka.Smr.Benchmarks.Micro;

/// <summary>
/// Measures the per-replica cost of a command in the coordination service's store alone, with 100-byte values, a full history and random
/// keys.
/// </summary>
public class StoreBenchmarks
{
    private static readonly CommandContext Now = new(Ticks: 1, Index: 1, Term: 1);

    private readonly Random _random = new(1);
    private readonly ByteString _value = ByteString.CopyFrom(new byte[100]);
    private ByteString[] _keys = [];
    private StoreState _state = StoreState.Initial;

    /// <summary>The number of keys.</summary>
    [Params(1_000, 100_000)]
    public int Keys { get; set; }

    private ByteString AnyKey => _keys[_random.Next(_keys.Length)];

    [GlobalSetup]
    public void Setup()
    {
        _state = StoreState.Initial;
        _keys = [.. Enumerable.Range(0, Keys).Select(i => ByteString.CopyFromUtf8($"/services/{i:000000}"))];
        foreach (var key in _keys)
            _state = KeyCommands.Put(_state, new PutRequest { Key = key, Value = _value }, Now).Next;
        while (_state.Compacted == 0)
            Put();
    }

    [Benchmark]
    public object Put()
    {
        (_state, var reply) = KeyCommands.Put(_state, new PutRequest { Key = AnyKey, Value = _value }, Now);
        return reply;
    }

    [Benchmark]
    public object Get() => KeyQueries.Range(_state, new RangeRequest { Key = AnyKey }, Now);

    /// <summary>Puts a value if the key exists.</summary>
    [Benchmark]
    public object Transaction()
    {
        var key = AnyKey;
        var isThere = new Compare { Key = key, Target = Compare.Types.CompareTarget.Version, Result = Compare.Types.CompareResult.Greater };
        var put = new RequestOp { RequestPut = new PutRequest { Key = key, Value = _value } };
        (_state, var reply) = KeyCommands.Transact(_state, new TxnRequest { Compare = { isThere }, Success = { put } }, Now);
        return reply;
    }
}
