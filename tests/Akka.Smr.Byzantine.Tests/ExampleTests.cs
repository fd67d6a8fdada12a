using Xunit;

namespace Akka.Smr.Byzantine.Tests;

[Trait("Category", "Slow")]
public sealed class ExampleTests
{
    [Fact]
    [Trait("Category", "Long")]
    public async Task Balances_stay_right_while_one_validator_lies_and_another_is_killed()
    {
        var output = string.Join(' ', await ExampleProgram.Run("Consortium", ports: 9));

        Assert.Matches("west signed two values.*north is killed.*north has caught up.*in the ledger", output);
    }
}
