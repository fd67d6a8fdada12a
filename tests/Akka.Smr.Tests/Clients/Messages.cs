namespace Akka.Smr.Tests.Clients;

public interface IChange;

public sealed record Add(int Amount) : IChange;

public sealed record Get(string Of);

public sealed record Total(int Value);

public sealed record Blob(byte[] Bytes) : IChange;

public sealed record Stranger(int Number);

/// <summary>A command that throws when it is serialized.</summary>
public sealed class Unserializable : IChange
{
    [Newtonsoft.Json.JsonProperty]
    public int Value => throw new InvalidOperationException("not for the wire");
}

/// <summary>A command that can be serialized but not deserialized.</summary>
public sealed class WriteOnly : IChange
{
    public WriteOnly()
    {
    }

    [Newtonsoft.Json.JsonConstructor]
    internal WriteOnly(int value) => throw new InvalidOperationException($"{value} can't be read");

    public int Value { get; }
}
