package io.silkkv.raftsm.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class RatisMemberTest {
  private final ClassLoader ratis = getClass().getClassLoader();

  @Test
  void ourRatisHasEveryMember() {
    assertThat(RatisMember.resolveAll(ratis).members()).containsOnlyKeys(RatisMember.values());
  }

  @Test
  void oneErrorNamesAllThatAnotherReleaseLacks() {
    ClassLoader other =
        new ClassLoader(ratis) {
          @Override
          public Class<?> loadClass(String name) throws ClassNotFoundException {
            if (name.endsWith(".LeaderStateImpl") || name.endsWith(".FollowerState")) {
              throw new ClassNotFoundException(name);
            }
            return super.loadClass(name);
          }
        };

    assertThatThrownBy(RatisMember.resolveAll(other)::check)
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(
            "LeaderStateImpl.stagingCatchupGap",
            "FollowerState.roleChangeChecking",
            "use the Ratis jars that come with SilkKV")
        .hasMessageNotContaining("RoleInfo");
  }
}
