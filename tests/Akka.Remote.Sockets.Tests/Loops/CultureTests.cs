using System.Globalization;
using Akka.Remote.Sockets.Loops;

namespace Akka.Remote.Sockets.Tests.Loops;

/// <summary>A handler may run on a loop or on its dispatcher's threads, which inherit the culture in which they are started.</summary>
public sealed class CultureTests
{
    [Fact]
    public async Task Loop_has_the_culture_in_which_the_transport_was_started_also_after_a_takeover()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        culture.NumberFormat.NumberDecimalSeparator = ",";
        CultureInfo.CurrentCulture = culture;
        await using var node = await BareTransport.Start("sockets.io-threads = 1");
        var (loops, seen, gate) = (EventLoops.Of(node.Transport.System), new Inbox<string>(), new TaskCompletionSource());
        try
        {
            // Each task blocks its thread, so the next one runs on another.
            for (var task = 0; task < 2; task++)
            {
                Assert.True(loops.TryRun(new Work(Block)));
                Assert.Equal("1,5", await seen.Next());
            }
        }
        finally
        {
            gate.SetResult();
        }

        void Block()
        {
            seen.Add(1.5.ToString(CultureInfo.CurrentCulture));
            gate.Task.Wait();
        }
    }
}
