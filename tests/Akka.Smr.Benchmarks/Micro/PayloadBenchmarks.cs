using Akka.Actor;
using Akka.Smr.Values.Payloads;
using BenchmarkDotNet.Attributes;

namespace Akka.Smr.Benchmarks.Micro;

/// <summary>
/// Measures the default serialization of a command without a custom serializer, which is how most commands start out. A command is
/// serialized once, and deserialized once on each replica.
/// </summary>
public class PayloadBenchmarks
{
    private static readonly Deposit Command = new(
        "NL91ABNA0417164300",
        125.50m,
        new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
        new DateTimeOffset(2024, 5, 1, 12, 0, 0, TimeSpan.Zero));

    private ActorSystem _system = null!;
    private byte[] _bytes = null!;

    /// <summary>The payload format version. Version 1 is Akka's own JSON.</summary>
    [Params(1, 2)]
    public int Form { get; set; }

    [GlobalSetup]
    public void Setup()
    {
        _system = ActorSystem.Create("micro", "akka.loglevel = OFF");
        _bytes = Write();
        Console.WriteLine($"// A command has {_bytes.Length} bytes in form {Form}.");
    }

    [GlobalCleanup]
    public void Cleanup() => _system.Terminate().Wait();

    [Benchmark]
    public byte[] Write() => UserPayload.Encode(_system.Serialization, Command, PayloadUse.Request, (PayloadFormatVersion)Form);

    [Benchmark]
    public object? Read() => UserPayload.Decode(_system.Serialization, _bytes);

    /// <summary>A typical command.</summary>
    public sealed record Deposit(string Account, decimal Amount, Guid Order, DateTimeOffset At);
}
