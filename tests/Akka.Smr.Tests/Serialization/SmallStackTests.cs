using System.Text;
using Akka.Smr.Tests.StateMachines;
using Akka.Smr.Values.Json;
using Akka.Smr.Values.Payloads;
using Xunit;

namespace Akka.Smr.Tests.Serialization;

/// <summary>Serializes deep objects on a thread with a smaller stack than Windows gives. An overflow ends the test host.</summary>
public sealed class SmallStackTests : MachineTest
{
    private const int StackBytes = 768 << 10;
    private const int Depth = 120;

    [Fact]
    public void Cycle_at_a_great_depth_is_written_and_read() => OnSmallStack(() =>
    {
        var links = Chain(Depth);
        links[^1].Next = links[0];

        var read = Assert.IsType<Link>(UserPayload.Decode(Sys.Serialization, Encode(links[0])));

        Assert.Same(read, Enumerable.Range(0, Depth).Aggregate(read, static (link, _) => link.Next!));
    });

    [Fact]
    public void Object_that_is_too_deep_is_refused() => OnSmallStack(() => Assert.Contains(
        "nested more than 128 levels", Assert.ThrowsAny<Exception>(() => Encode(Chain(200)[0])).ToString(), StringComparison.Ordinal));

    [Theory]
    [InlineData("\"Number\":\"many\"", "many")]
    [InlineData("\"Number\":?", "Unexpected character")]
    [InlineData("\"Next\":{\"Next\":{\"Next\":{\"Next\":{\"Next\":{\"Next\":{\"Next\":{\"Next\":{\"Next\":{", "MaxDepth of 128")]
    public void Unreadable_member_at_a_great_depth_is_reported_with_its_own_error(string member, string cause) => OnSmallStack(() =>
    {
        var json = $"{{\"$type\":\"{typeof(Link).AssemblyQualifiedName}\",{string.Concat(Enumerable.Repeat("\"Next\":{", Depth))}{member}"
            + new string('}', Depth + 1);

        var failure = Assert.ThrowsAny<Exception>(() => UserJson.Of(Sys.Serialization).Read(Encoding.UTF8.GetBytes(json)));

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
    });

    private static void OnSmallStack(Action test)
    {
        Exception? failure = null;
        var thread = new Thread(() => failure = Record.Exception(test), StackBytes);
        thread.Start();
        thread.Join();
        Assert.Null(failure);
    }

    private static List<Link> Chain(int depth)
    {
        List<Link> links = [new()];
        while (links.Count < depth)
            links.Add(links[^1].Next = new Link());
        return links;
    }

    private byte[] Encode(Link link) => UserPayload.Encode(Sys.Serialization, link, PayloadUse.Request, PayloadFormatVersion.Fourth);

    public sealed class Link
    {
        public Link? Next { get; set; }

        public int Number { get; set; }
    }
}
