using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Hosting;
using Akka.Smr.Topics.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;
using Xunit;

namespace Akka.Smr.Topics.Tests;

/// <summary>Compares the examples of the guide and of the package READMEs with compiled copies.</summary>
public sealed class ManualTests
{
    [Theory]
    [InlineData("docs/guides/topics.md")]
    [InlineData("src/Akka.Smr.Topics/README.md")]
    [InlineData("src/Akka.Smr.Topics.Hosting/README.md")]
    public void Code_examples_are_compiled(string page)
    {
        var text = File.ReadAllText(Path.Combine(Path.GetDirectoryName(SourceFile())!, "..", "..", page));

        // The listener's examples need its own package.
        var blocks = Regex.Matches(text, "```csharp\n(.*?)```", RegexOptions.Singleline).Select(static match => match.Groups[1].Value)
            .Where(static block => !block.Contains("Kafka", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(blocks);
        Assert.All(blocks, static block => Assert.Contains(Unindented(block), Unindented(File.ReadAllText(SourceFile()))));
    }

    internal static async Task Examples(
        AkkaConfigurationBuilder akka, ActorSystem system, string[] nodes, byte[] bytes, Func<ConsumedRecord, Task> mail,
        Func<object, byte[]> encode)
    {
        var stop = CancellationToken.None;
        akka.WithReplicatedTopics(group =>
        {
            group.Members = nodes;
            group.DataFolder = "data";
        });
        var topics = ReplicatedTopics.Get(system).Client();
        await topics.Create("payments", partitions: 16);
        await topics.Send("payments", key: "ann", value: bytes);
        await topics.ReadCurrent("payments").RunForeach(record => Console.WriteLine(record.KeyText), system.Materializer());
        var mailing = topics.Consume("payments", group: "mailer")
            .SelectAsync(1, async message =>
            {
                await mail(message.Record);
                return await message.Commit();
            })
            .RunWith(Sink.Ignore<bool>(), system.Materializer());
        var billing = topics.Process("payments", group: "billing", record => [new TopicRecord("invoices", record.Key, record.Value)], stop);
        var export = topics.ExportAggregateEvents("orders", "sales", e => new TopicRecord("sales", e.AggregateId, encode(e.Event)));
        await Task.WhenAll(mailing, billing, export);
    }

    private static string Unindented(string code) => string.Join('\n', code.Split('\n').Select(static line => line.Trim()));

    private static string SourceFile([CallerFilePath] string path = "") => path;
}
