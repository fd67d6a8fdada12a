using Akka.Smr.Hosting.Dashboard;
using Xunit;

namespace Akka.Smr.Hosting.Tests.Dashboard;

public sealed class RemediesTests
{
    [Theory]
    [InlineData("Call TakeSnapshot to store the state.", "Call smr snapshot to store the state.")]
    [InlineData("RegionClient.GetTransactions names the home.", "smr region transactions names the home.")]
    [InlineData("Replace a lost member with AddMember and RemoveMember.", "Replace a lost member with smr members replace.")]
    [InlineData("Adjust it, or call SmrClient.ChangeCommitQuorum.", "Adjust it, or call smr members commit-quorum.")]
    [InlineData("Take a region's backup with RegionClient.Backup.", "Take a region's backup with smr backup.")]
    [InlineData("with RegionClient.Drain or smr region drain orders n1.", "with smr region drain orders n1.")]
    [InlineData("drain each with \"smr region drain\" or RegionClient.Drain.", "drain each with smr region drain.")]
    [InlineData("The handler of Club.RemoveMember has failed.", "The handler of Club.RemoveMember has failed.")]
    [InlineData("If it was removed, retire it with RetireRegion.", "If it was removed, retire it with smr region retire.")]
    [InlineData("The handler of RetireRegion has failed.", "The handler of RetireRegion has failed.")]
    [InlineData("Call SiteClient.Rejoin and then SwitchOver.", "Call smr site rejoin and then smr site switch-over.")]
    public void Method_of_a_client_is_replaced_by_the_command_of_the_tool(string message, string expected)
    {
        Assert.Equal(expected, Remedies.InCommands(message));
        Assert.Equal(expected, Remedies.InCommands(expected));
    }
}
