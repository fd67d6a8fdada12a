using System.Runtime.CompilerServices;
using Xunit;

namespace Akka.Smr.Events.Tests.Manual;

/// <summary>What the package's manual shows is compiled and run here.</summary>
[Trait("Category", "Slow")]
public sealed class ManualTests
{
    private const string Namespace = "namespace Akka.Smr.Events.Tests.Manual;\n\n";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_mailer_goes_on_where_it_was()
    {
        await using var nodes = new Nodes();
        await nodes.Move(1, 5);
        Assert.Equal([1, 2, 3], await Send(nodes[0], 3));

        // Its place is durable before it goes on to the next one.
        Assert.Equal([4, 5], await Send(nodes.Outside, 2));
    }

    [Fact]
    [Trait("Category", "Quick")]
    public void The_manual_shows_the_code_that_is_run()
    {
        var manual = File.ReadAllText(Path.Combine(Folder(), "..", "..", "..", "docs", "guides", "events.md"));
        var code = File.ReadAllText(Path.Combine(Folder(), "Mailer.cs"));
        Assert.Contains($"```csharp\n{code[(code.IndexOf(Namespace, StringComparison.Ordinal) + Namespace.Length)..]}```", manual, StringComparison.Ordinal);
    }

    /// <summary>Has so many mails sent, and fails the next.</summary>
    private static async Task<List<int>> Send(Akka.Actor.ActorSystem system, int count)
    {
        var sent = new List<int>();
        var mailer = Mailer.Run(system, mail =>
        {
            if (sent.Count == count)
                throw new InvalidOperationException("The post office is closed.");
            sent.Add(mail.Amount);
            return Task.CompletedTask;
        });
        if (count == 2)
        {
            // There is no next one. The last is committed once the group says so.
            while ((await Smr.Get(system).Client("accounts").Subscribe("mailer")).Value < 5)
                Assert.False(mailer.IsCompleted);
            return sent;
        }

        await Assert.ThrowsAnyAsync<Exception>(() => mailer.WaitAsync(Patience));
        return sent;
    }

    private static string Folder([CallerFilePath] string file = "") => Path.GetDirectoryName(file)!;
}
