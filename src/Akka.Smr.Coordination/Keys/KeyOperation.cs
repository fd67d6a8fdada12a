using System.Text;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Sessions;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Keys;

/// <summary>One thing that a transaction does.</summary>
public sealed class KeyOperation
{
    private KeyOperation(RequestOp request) => Request = request;

    internal RequestOp Request { get; }

    /// <summary>Puts a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">With which it goes; null for none.</param>
    public static KeyOperation Put(string key, ReadOnlyMemory<byte> value, Session? session = null) => new(new RequestOp
    {
        RequestPut = new PutRequest { Key = KeyBytes.Of(key), Value = ByteString.CopyFrom(value.Span), Lease = session?.Id ?? 0 },
    });

    /// <summary>Puts a text.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, as UTF-8.</param>
    /// <param name="session">With which it goes; null for none.</param>
    public static KeyOperation Put(string key, string value, Session? session = null) => Put(key, Encoding.UTF8.GetBytes(value), session);

    /// <summary>Deletes keys.</summary>
    /// <param name="keys">Which.</param>
    public static KeyOperation Delete(KeyRange keys)
    {
        var (key, end) = KeyBytes.Of(keys);
        return new KeyOperation(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key, RangeEnd = end } });
    }

    /// <summary>Reads keys, as the operations before it have left them.</summary>
    /// <param name="keys">Which.</param>
    public static KeyOperation Get(KeyRange keys)
    {
        var (key, end) = KeyBytes.Of(keys);
        return new KeyOperation(new RequestOp { RequestRange = new RangeRequest { Key = key, RangeEnd = end } });
    }

    /// <summary>Reads keys in any way that the store can.</summary>
    internal static KeyOperation Read(RangeRequest keys) => new(new RequestOp { RequestRange = keys });
}
