using System.Text;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Protos;
using Akka.Smr.Coordination.Sessions;
using Google.Protobuf;

namespace Akka.Smr.Coordination.Keys;

/// <summary>An operation in a transaction.</summary>
public sealed class KeyOperation
{
    private KeyOperation(RequestOp request) => Request = request;

    internal RequestOp Request { get; }

    /// <summary>Puts a value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="session">The session that owns the key, which is deleted when the session ends; null for none.</param>
    public static KeyOperation Put(string key, ReadOnlyMemory<byte> value, Session? session = null) => new(new RequestOp
    {
        RequestPut = new PutRequest { Key = KeyBytes.Of(key), Value = ByteString.CopyFrom(value.Span), Lease = session?.Id ?? 0 },
    });

    /// <summary>Puts a text value.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value, as UTF-8.</param>
    /// <param name="session">The session that owns the key, which is deleted when the session ends; null for none.</param>
    public static KeyOperation Put(string key, string value, Session? session = null) => Put(key, Encoding.UTF8.GetBytes(value), session);

    /// <summary>Deletes keys.</summary>
    /// <param name="keys">The keys to delete.</param>
    public static KeyOperation Delete(KeyRange keys)
    {
        var (key, end) = KeyBytes.Of(keys);
        return new KeyOperation(new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = key, RangeEnd = end } });
    }

    /// <summary>Reads keys, including the changes of earlier operations in the transaction.</summary>
    /// <param name="keys">The keys to read.</param>
    public static KeyOperation Get(KeyRange keys)
    {
        var (key, end) = KeyBytes.Of(keys);
        return new KeyOperation(new RequestOp { RequestRange = new RangeRequest { Key = key, RangeEnd = end } });
    }

    /// <summary>Reads keys with any of the store's range options.</summary>
    internal static KeyOperation Read(RangeRequest keys) => new(new RequestOp { RequestRange = keys });
}
