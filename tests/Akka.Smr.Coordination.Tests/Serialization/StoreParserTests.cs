using System.Text;
using Akka.Smr.Coordination.Keys;
using Akka.Smr.Coordination.Model;
using Akka.Smr.Coordination.Services;
using CsCheck;
using Xunit;
using static Akka.Smr.Raft.Tests.Parsers.ParserCheck;

namespace Akka.Smr.Coordination.Tests.Serialization;

/// <summary>Property tests of the coordination service's text formats.</summary>
public sealed class StoreParserTests
{
    private static readonly Gen<StoreError> Errors =
        Gen.Select(Gen.String[Gen.Char["abz-"], 1, 9], Text, static (code, sentence) => new StoreError(code, sentence));

    private static readonly Gen<ServiceInstance> Instances = Gen.Select(
        Text.Array[5], Text.Array[0, 2], Gen.Enum<ServiceHealth>(), static (texts, tags, health) => new ServiceInstance
        {
            Service = "s",
            Id = "i",
            Address = texts[0],
            Zone = texts[1],
            Note = texts[2],
            Metadata = new Dictionary<string, string> { [texts[3]] = texts[4] },
            Tags = tags,
            Health = health,
        });

    [Fact]
    public void Store_error_round_trips() => ForAll(Errors, static error =>
    {
        Assert.True(StoreError.TryParse(error.ToString(), out var read));
        Assert.Equal(error, read);
    });

    [Fact]
    public void Parsing_a_corrupt_store_error_never_throws() => NeverThrows(
        Errors.Select(static error => Encoding.UTF8.GetBytes(error.ToString())),
        static bytes => _ = StoreError.TryParse(Encoding.UTF8.GetString(bytes), out _));

    [Fact]
    public void Service_record_round_trips() => ForAll(Instances, static instance =>
    {
        var read = ReadInstance(ServiceRecord.Write(instance).ToArray())!;
        Assert.Equal(instance.Tags, read.Tags);
        Assert.Equal(instance.Metadata, read.Metadata);
        Assert.Equal(instance, read with { Tags = instance.Tags, Metadata = instance.Metadata });
    });

    [Fact]
    public void Parsing_a_corrupt_service_record_never_throws() =>
        NeverThrows(Instances.Select(static instance => ServiceRecord.Write(instance).ToArray()), static bytes => ReadInstance(bytes));

    private static ServiceInstance? ReadInstance(byte[] value) =>
        ServiceRecord.Read("s", new KeyEntry { Key = "services/s/i", Value = value });
}
