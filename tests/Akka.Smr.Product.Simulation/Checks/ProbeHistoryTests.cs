using System.Text;
using Akka.Smr.Product.Simulation.Oracle;
using Xunit;

namespace Akka.Smr.Product.Simulation.Checks;

/// <summary>Tests that the probe excuses a rejected command's effect only once, and only if the network has repeated it.</summary>
[Trait("Category", "Quick")]
public sealed class ProbeHistoryTests
{
    private const string Refused = "probe: refused, lost or foreign write";
    private const string Command = """AppendNumber{"Number":2,"Padding":""}""";

    private readonly ScriptedRun _run = new();

    [Theory]
    [InlineData(SmrRejection.NoLeader, "n1", 2, Command, null)]
    [InlineData(SmrRejection.Overloaded, "n1", 2, Command, Refused)]
    [InlineData(SmrRejection.NoLeader, "n2", 2, Command, Refused)]
    [InlineData(SmrRejection.NoLeader, "n1", 1, Command, Refused)]
    [InlineData(SmrRejection.NoLeader, "n1", 4, Command, Refused)]
    [InlineData(SmrRejection.NoLeader, "n1", 2, """AppendNumber{"Number":21,"Padding":""}""", Refused)]
    [InlineData(SmrRejection.NoLeader, "n1", 2, """Other{"Number":2,"Padding":""}""", Refused)]
    public void Rejected_command_may_take_effect_only_if_it_was_repeated(
        SmrRejection rejection, string node, int second, string payload, string? expected)
    {
        _run.RepeatedCommands.Add(new RepeatedCommand(node, TimeSpan.FromSeconds(second), Encoding.UTF8.GetBytes(payload)));
        Assert.Equal(expected, Verdict(rejection, [1, 2]));
    }

    [Theory]
    [InlineData("n1", null)]
    [InlineData("n2", Refused)]
    public void Command_that_a_full_disk_has_rejected_may_take_effect_only_if_it_was_repeated(string node, string? expected)
    {
        _run.RepeatedCommands.Add(new RepeatedCommand(node, TimeSpan.FromSeconds(2), Encoding.UTF8.GetBytes(Command)));
        Assert.Equal(expected, Verdict(SmrRejection.Overloaded, [1, 2], "The group rejects commands, because a disk is full."));
    }

    [Theory]
    [InlineData(new[] { 1 }, null)]
    [InlineData(new[] { 1, 2, 2 }, "probe: applied twice")]
    [InlineData(new[] { 1, 2, 1 }, "probe: applied twice")]
    [InlineData(new[] { 2 }, "probe: lost write")]
    public void Repeated_command_excuses_neither_a_second_effect_nor_a_lost_write(int[] list, string? expected)
    {
        _run.RepeatedCommands.Add(new RepeatedCommand("n1", TimeSpan.FromSeconds(2), Encoding.UTF8.GetBytes(Command)));
        Assert.Equal(expected, Verdict(SmrRejection.NoLeader, list));
    }

    /// <summary>Judges a list after the command 1 was acknowledged, and the command 2 was rejected from second 2 to second 3.</summary>
    private string? Verdict(SmrRejection rejection, int[] list, string? detail = null)
    {
        var history = new ProbeHistory(_run);
        history.Writes.Add(new ProbeWrite("probe", 1, "n1", TimeSpan.Zero)
        {
            Result = new SmrResult<int> { Outcome = SmrOutcome.Done, Value = 1 },
            AnsweredAt = TimeSpan.FromSeconds(1),
        });
        history.Writes.Add(new ProbeWrite("probe", 2, "n1", TimeSpan.FromSeconds(2))
        {
            Result = new SmrResult<int> { Outcome = SmrOutcome.Rejected, Rejection = rejection, Detail = detail },
            AnsweredAt = TimeSpan.FromSeconds(3),
        });
        history.Judge(new Dictionary<string, int[]> { ["probe"] = list }, TimeSpan.FromSeconds(5), fork: null);
        return _run.Failure;
    }
}
